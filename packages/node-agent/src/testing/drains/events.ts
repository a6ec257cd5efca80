/** Drains in the main mix. They have their own random stream, so they change no other draw of a seed. */
import {
  type Action,
  action,
  type FaultEvent,
  type Machine,
  nodeAt,
  type Random,
  type World,
} from '@hedgerow/core/testing';
import { playAction } from '../probes.ts';
import { managerOf, startedManager } from './manager.ts';

/** The order stays in force for this long after the faults, so that a checker can judge its result. Milliseconds. */
export const drainSettleMs = 360_000;
/** A cloned guardian is tolerated only in sets of four or more, and a drain must not make them smaller. */
const minMembersWithClone = 6;

function drainEvent(
  name: string,
  description: string,
  begin: (node: Machine, scheduleSecondStep: (step: () => void) => void) => void,
): FaultEvent {
  return {
    name,
    args: [
      { name: 'node', says: 'the node', least: 0, most: 1023 },
      { name: 'afterMs', says: 'the time until the second step', least: 0, most: 600_000 },
    ],
    hourly: () => 0,
    draw: (random) => [random.below(1024), Math.round(random.scaled(200, 600_000))],
    play(cluster, [pick, afterMs = 0]) {
      const node = nodeAt(cluster, pick);
      if (leavesTooFewForClone(cluster)) return undefined;
      if (startedManager(cluster) === undefined) stopManagerAfterFaults(cluster);
      begin(node, (step) =>
        cluster.after(afterMs, () => cluster.healedAtMs === undefined && step()),
      );
      return `${node.name} ${description} after ${afterMs} ms`;
    },
  };
}

function hasClone(cluster: World): boolean {
  return cluster.nodes.some(({ member }) => cluster.nodesOf(member).length !== 1);
}

function leavesTooFewForClone(cluster: World): boolean {
  if (!hasClone(cluster)) return false;
  const staying = cluster.nodes.filter(
    (node) => !node.isGone && startedManager(cluster)?.isStaying(node) !== false,
  );
  return new Set(staying.map(({ member }) => member)).size <= minMembersWithClone;
}

function stopManagerAfterFaults(cluster: World): void {
  if (cluster.healedAtMs === undefined)
    return cluster.after(10_000, () => stopManagerAfterFaults(cluster));
  const manager = managerOf(cluster);
  cluster.after(drainSettleMs, () => {
    manager.restore(...cluster.nodes);
    manager.stop();
  });
}

/** Drains a node, and ends its containers. Every second node is merely cordoned. Every third keeps a container, as for a DaemonSet. */
function evict(node: Machine): void {
  if (node.index % 2 === 0) managerOf(node.cluster).cordon(node);
  else managerOf(node.cluster).drain(node);
  const containersToKeep = node.index % 3 === 2 ? 1 : 0;
  for (let remaining = node.containers.running.length; remaining > containersToKeep; remaining -= 1)
    node.containers.del(0);
}

/** The simulated events that drain and delete nodes. */
export const drainEvents: readonly FaultEvent[] = [
  drainEvent(
    'cordon',
    'drains with its containers, and is uncordoned',
    (node, scheduleSecondStep) => {
      managerOf(node.cluster).cordon(node);
      scheduleSecondStep(() => managerOf(node.cluster).restore(node));
    },
  ),
  drainEvent(
    'cordonOthers',
    'stays while all others are cordoned, and reboots',
    (node, scheduleSecondStep) => {
      const { cluster } = node;
      if (hasClone(cluster)) return;
      managerOf(cluster).cordon(...cluster.nodes.filter((other) => other !== node));
      scheduleSecondStep(() =>
        playAction(cluster, action(0, 'reboot', { node: node.index, downMs: 120_000 })),
      );
    },
  ),
  drainEvent('drainReboot', 'drains, and reboots', (node, scheduleSecondStep) => {
    evict(node);
    scheduleSecondStep(() =>
      playAction(node.cluster, action(0, 'reboot', { node: node.index, downMs: 20_000 })),
    );
  }),
  drainEvent('drainReplace', 'drains, and is replaced', (node, scheduleSecondStep) => {
    evict(node);
    scheduleSecondStep(() => {
      playAction(node.cluster, action(0, 'churn', { node: node.index }));
      if (node.isDead) managerOf(node.cluster).delete(node);
    });
  }),
  drainEvent(
    'deleteRunning',
    'is reported as deleted although it runs, and is cut off',
    (node, scheduleSecondStep) => {
      managerOf(node.cluster).delete(node);
      scheduleSecondStep(() =>
        playAction(node.cluster, action(0, 'partition', { apart: [node.index], lastsMs: 300_000 })),
      );
    },
  ),
];

/** Draws up to eight drains and deletions. */
export function drainActions(random: Random, lastsMs: number): readonly Action[] {
  return Array.from({ length: 1 + random.below(8) }, () => {
    const { name, draw } = drainEvents[random.below(drainEvents.length)] as FaultEvent;
    return { atMs: random.below(lastsMs), name, args: draw(random) };
  });
}
