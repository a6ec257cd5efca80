// A cluster in which a test plays a situation, and what must hold at its end.
import {
  allCheckers,
  bury,
  Cluster,
  type ClusterOptions,
  type SimNode,
} from '@hedgerow/core/testing';
import { expect } from 'vitest';
import { minute, tuning } from './mutants/helpers.ts';

export const hour = 60 * minute;
export const { reclaimMs } = tuning;

/** Has shared its space and given its registers to guardians; every checker watches. */
export function startCluster(seed: number, size: number, options: ClusterOptions = {}): Cluster {
  const cluster = new Cluster(seed, size, { checkers: allCheckers, tuning, ...options });
  cluster.runUntil(2 * minute);
  return cluster;
}

/** The machine fails permanently. */
export function die(node: SimNode): void {
  bury(node, 'die');
  node.cluster.tried.add('die');
}

/** How many pieces of reserve are a node's, by its register. */
export function countReserve({ cluster, member }: SimNode): number {
  const holdings = cluster.registers.of(member).flatMap((estate) => estate.holdings);
  return holdings.filter(({ use }) => use === 'reserve').length;
}

/** Lets time pass until something is so, looked at after each step. */
export function runUntil(cluster: Cluster, condition: () => boolean, withinMs: number): void {
  const untilMs = cluster.nowMs + withinMs;
  while (!condition() && cluster.nowMs < untilMs && cluster.violation === undefined) {
    cluster.runUntil(untilMs, cluster.steps + 1);
  }
  expect(condition()).toBe(true);
}

/** Heals, lets the cluster settle, watches it in peace, and asks every checker. */
export function settleAndCheck(cluster: Cluster): void {
  cluster.heal();
  cluster.runUntil(cluster.nowMs + 4 * reclaimMs);
  cluster.quiet = { sent: cluster.links.sent, steps: cluster.steps, sinceMs: cluster.nowMs };
  cluster.runUntil(cluster.nowMs + 10 * minute);
  cluster.settled();
  expect(cluster.violation).toBe(undefined);
}

/** Nothing belongs to this member, and nothing is on its way from it. */
export function expectEmptyEstate({ cluster, member }: SimNode): void {
  for (const { holdings, outbox } of cluster.registers.of(member)) {
    expect({ holdings, outbox }).toEqual({ holdings: [], outbox: [] });
  }
}

/** Puts the nodes into three zones, and waits until each has two guardians in each of them. */
export function spreadOverZones(cluster: Cluster): void {
  for (const node of cluster.nodes) {
    node.take({ type: 'announce', body: { ...node.announcement(), zone: `z${node.index % 3}` } });
  }
  const isSpread = (): boolean =>
    cluster.nodes.every(
      (node) => node.state?.register.proposing?.proposer.set.members.length === 6,
    );
  runUntil(cluster, isSpread, 10 * minute);
}
