/** Agents are killed, at any point of a write, and machines reboot. */
import type { Armed, FaultEvent, Machine } from '../contract/index.ts';
import { bury } from '../machine/index.ts';
import { canLose } from '../truth/index.ts';
import { defineFault, type EventFault } from './define.ts';
import { nodeAt } from './pick.ts';

/**
 * The messages and inputs that seldom cause a write. One in four scheduled crashes waits for a write that they cause.
 */
const rareWriteCauses: readonly string[] = ['syncUpdate', 'published', 'wanted', 'gossip'];

/** Builds a scheduled crash during a write from an action's arguments, which `writeCrashArgs` defines. */
function buildScheduledCrash(
  crashPoint: Armed['point'],
  [, pick = 0, downMs = 0, flags = 0]: readonly number[],
): Armed {
  const targetCause = pick < 12 ? undefined : rareWriteCauses[pick - 12];
  return {
    point: crashPoint,
    skip: targetCause === undefined ? pick % 3 : 0,
    downMs,
    losesUnflushed: (flags & 1) === 1,
    ...(targetCause === undefined ? {} : { aim: targetCause }),
    ...((flags & 2) === 0 ? {} : { again: true }),
  };
}

function describeCrashTiming({ aim: targetCause, skip }: Armed): string {
  return targetCause === undefined ? `after ${skip} more` : `in one for ${targetCause}`;
}

/** An agent is killed between two steps. */
export const crash: FaultEvent = defineFault(
  'crash',
  (cluster, [pick, , downMs = 0, losesUnflushed]) => {
    const node = nodeAt(cluster, pick);
    if (!node.isUp) return undefined;
    node.crash('crash', losesUnflushed === 1);
    cluster.after(downMs, () => node.start());
    return `${node.name} is killed for ${downMs} ms`;
  },
);

function writeCrashEvent(name: EventFault, crashPoint: Armed['point']): FaultEvent {
  return defineFault(name, (cluster, args) => {
    const node = nodeAt(cluster, args[0]);
    if (!node.isUp) return undefined;
    node.armed = buildScheduledCrash(crashPoint, args);
    return `${node.name} will be killed: ${crashPoint}, ${describeCrashTiming(node.armed)}`;
  });
}

/** An agent is killed while a write is under way. */
export const crashBeforePersist: FaultEvent = writeCrashEvent(
  'crashBeforePersist',
  'beforePersist',
);
/** An agent is killed when a write is stored, before it learns that. */
export const crashAfterPersist: FaultEvent = writeCrashEvent('crashAfterPersist', 'afterPersist');
/** An agent is killed after a write, while it performs the effects that follow, such as sending messages. */
export const crashAfterSend: FaultEvent = writeCrashEvent('crashAfterSend', 'afterSend');

/**
 * Power fails during a write, so that only a part of it is stored. One such failure in eight damages the database,
 * unless more than a third of the nodes would then be permanently stopped.
 */
export const tornWrite: FaultEvent = defineFault('tornWrite', (cluster, args) => {
  const node = nodeAt(cluster, args[0]);
  if (!node.isUp) return undefined;
  const lostCount = cluster.nodes.filter(({ isGone }) => isGone).length;
  const damagesDatabase = args[4] === 0 && (lostCount + 1) * 3 <= cluster.nodes.length;
  const scheduledCrash = buildScheduledCrash('tornWrite', args);
  node.armed = damagesDatabase
    ? { ...scheduledCrash, damages: () => canLose(cluster, node) }
    : scheduledCrash;
  return `power will fail in a write of ${node.name}, ${describeCrashTiming(scheduledCrash)}`;
});

/** The machine reboots. */
export const reboot: FaultEvent = defineFault(
  'reboot',
  (cluster, [pick, , downMs = 0, losesUnflushed]) => {
    const node = nodeAt(cluster, pick);
    node.crash('reboot', losesUnflushed === 1);
    node.containers.reboot();
    cluster.after(downMs, () => node.start());
    return `${node.name} reboots for ${downMs} ms`;
  },
);

/** The agent is down for long, while containers come and go. */
export const agentDownEvent: FaultEvent = defineFault('down', (cluster, [pick, downMs = 0]) => {
  const node = nodeAt(cluster, pick);
  if (!node.isUp) return undefined;
  node.crash('down', false);
  cluster.after(downMs, () => node.start());
  return `the agent of ${node.name} is down for ${downMs} ms`;
});

/**
 * Several machines fail at once. The arguments are bit masks: the first selects the machines that fail permanently, and
 * the second those that reboot. One machine always survives.
 */
export const outage: FaultEvent = defineFault(
  'outage',
  (cluster, [dyingMask = 0, rebootingMask = 0]) => {
    const living = cluster.nodes.filter(({ isGone }) => !isGone);
    const nodesInMask = (bits: number): readonly Machine[] =>
      living.filter(({ index }) => (bits >> (index % 16)) & 1);
    const dead = nodesInMask(dyingMask).slice(0, living.length - 1);
    const rebooted = nodesInMask(rebootingMask).filter((node) => !dead.includes(node));
    cluster.tried.add('dieBeyond');
    for (const node of dead) bury(node, 'outage');
    for (const node of rebooted) {
      node.crash('outage', true);
      node.containers.reboot();
      cluster.after(5_000 + 1_000 * node.index, () => node.start());
    }
    const names = (nodes: readonly Machine[]): string => nodes.map(({ name }) => name).join(' ');
    return `power fails: [${names(dead)}] never return, [${names(rebooted)}] reboot`;
  },
);
