/** Agents are killed, at any point of a write, and machines reboot. */
import type { Armed, FaultEvent, Machine } from '../contract/index.ts';
import { bury } from '../machine/index.ts';
import { canLose } from '../truth/index.ts';
import { type EventFault, fault } from './define.ts';
import { nodeAt } from './pick.ts';

/**
 * The messages and inputs that seldom cause a write. One in four scheduled crashes waits for a write that they cause.
 */
const rare: readonly string[] = ['syncUpdate', 'published', 'wanted', 'gossip'];

/** Builds a scheduled crash during a write from an action's arguments, which `killedInWrite` defines. */
function armedFor(
  point: Armed['point'],
  [, pick = 0, downMs = 0, fate = 0]: readonly number[],
): Armed {
  const aim = pick < 12 ? undefined : rare[pick - 12];
  return {
    point,
    skip: aim === undefined ? pick % 3 : 0,
    downMs,
    losesUnflushed: (fate & 1) === 1,
    ...(aim === undefined ? {} : { aim }),
    ...((fate & 2) === 0 ? {} : { again: true }),
  };
}

function describeCrashTiming({ aim, skip }: Armed): string {
  return aim === undefined ? `after ${skip} more` : `in one for ${aim}`;
}

/** An agent is killed between two steps. */
export const crash: FaultEvent = fault('crash', (cluster, [pick, , downMs = 0, losesUnflushed]) => {
  const node = nodeAt(cluster, pick);
  if (!node.isUp) return undefined;
  node.crash('crash', losesUnflushed === 1);
  cluster.after(downMs, () => node.start());
  return `${node.name} is killed for ${downMs} ms`;
});

function armed(name: EventFault, point: Armed['point']): FaultEvent {
  return fault(name, (cluster, args) => {
    const node = nodeAt(cluster, args[0]);
    if (!node.isUp) return undefined;
    node.armed = armedFor(point, args);
    return `${node.name} will be killed: ${point}, ${describeCrashTiming(node.armed)}`;
  });
}

/** An agent is killed while a write is under way. */
export const crashBeforePersist: FaultEvent = armed('crashBeforePersist', 'beforePersist');
/** An agent is killed when a write is stored, before it learns that. */
export const crashAfterPersist: FaultEvent = armed('crashAfterPersist', 'afterPersist');
/** An agent is killed after a write, while it performs the effects that follow, such as sending messages. */
export const crashAfterSend: FaultEvent = armed('crashAfterSend', 'afterSend');

/**
 * Power fails during a write, so that only a part of it is stored. One such failure in eight damages the database,
 * unless more than a third of the nodes would then be permanently stopped.
 */
export const tornWrite: FaultEvent = fault('tornWrite', (cluster, args) => {
  const node = nodeAt(cluster, args[0]);
  if (!node.isUp) return undefined;
  const lost = cluster.nodes.filter(({ isGone }) => isGone).length;
  const isHard = args[4] === 0 && (lost + 1) * 3 <= cluster.nodes.length;
  const kill = armedFor('tornWrite', args);
  node.armed = isHard ? { ...kill, damages: () => canLose(cluster, node) } : kill;
  return `power will fail in a write of ${node.name}, ${describeCrashTiming(kill)}`;
});

/** The machine reboots. */
export const reboot: FaultEvent = fault(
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
export const down: FaultEvent = fault('down', (cluster, [pick, downMs = 0]) => {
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
export const outage: FaultEvent = fault('outage', (cluster, [dying = 0, rebooting = 0]) => {
  const living = cluster.nodes.filter(({ isGone }) => !isGone);
  const among = (bits: number): readonly Machine[] =>
    living.filter(({ index }) => (bits >> (index % 16)) & 1);
  const dead = among(dying).slice(0, living.length - 1);
  const rebooted = among(rebooting).filter((node) => !dead.includes(node));
  cluster.tried.add('dieBeyond');
  for (const node of dead) bury(node, 'outage');
  for (const node of rebooted) {
    node.crash('outage', true);
    node.containers.reboot();
    cluster.after(5_000 + 1_000 * node.index, () => node.start());
  }
  const names = (nodes: readonly Machine[]): string => nodes.map(({ name }) => name).join(' ');
  return `power fails: [${names(dead)}] never return, [${names(rebooted)}] reboot`;
});
