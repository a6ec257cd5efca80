// What situations for mutants are made of.

import type * as testing from '@hedgerow/core/testing';
import type { Cluster, ClusterOptions, SimNode, World } from '@hedgerow/core/testing';

/** The simulator, as it is or with a mutant in it. */
export type Simulator = typeof testing;

/** In virtual milliseconds. */
export const minute = 60_000;
/** Short timers, so that a run covers reclaims and hold-downs. */
export const tuning = {
  heartbeatMs: 10_000,
  reclaimMs: 10 * minute,
  forgetRestMs: 5 * minute,
  reserveBlocks: 1,
};

/** A cluster that has shared its space and given its registers to guardians. */
export function startCluster(
  { allCheckers, Cluster }: Simulator,
  seed: number,
  size: number,
  overrides: Pick<
    ClusterOptions,
    | 'ranges'
    | 'spare'
    | 'offlineBlocks'
    | 'fitsOfflineBlocks'
    | 'pinsBlocks'
    | 'featureLevels'
    | 'checkpoints'
    | 'pools'
    | 'tuning'
    | 'runDir'
    | 'countsWaiters'
    | 'counts'
  > = {},
): Cluster {
  const options = { checkers: allCheckers, tuning, tolerated: ['L1'], ...overrides };
  const cluster = new Cluster(seed, size, options);
  cluster.runUntil(5 * minute);
  return cluster;
}

/** A node by its number. */
export function nodeAt({ nodes }: Cluster, index: number): SimNode {
  return nodes[index] as SimNode;
}

/** Lets time pass. */
export function wait(cluster: World, ms: number): void {
  cluster.runUntil(cluster.nowMs + ms);
}

/** Cuts the link between two nodes; both notice. */
export function cutLink({ links }: World, one: SimNode, other: SimNode): void {
  links.cut(one, other);
  links.cut(other, one);
  links.disconnect(one, other);
}

/** An operator says on the first node that a member is gone. */
export function forget(cluster: Cluster, target: SimNode, now: boolean): void {
  nodeAt(cluster, 0).take({ type: 'forget', member: target.member, now });
  cluster.tried.add('forget');
}

/** Loses every report of a clone on its way to this node, which therefore disowns none. */
export function loseCloneReports(node: SimNode): void {
  const deliver = node.take.bind(node);
  node.take = (input) => {
    if (input.type !== 'message' || input.message.type !== 'heartbeatReply') deliver(input);
  };
}
