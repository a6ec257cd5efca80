// Members of a cluster leave and others join, one after the other.
import { allCheckers, allFaultEvents, Cluster, type SimNode } from '@hedgerow/core/testing';
import { expect, it } from 'vitest';

const minute = 60_000;
const pool = { name: 'default', prefix: '10.0.0.0/16', blockLength: 26, subnet: 'pool' } as const;
const members = 14;

/** Replaces the oldest member other than the first, which admits the new one. */
function replaceOne(cluster: Cluster): void {
  const leave = allFaultEvents.find(({ name }) => name === 'leave');
  const [first, oldest] = cluster.nodes.filter(({ isUp }) => isUp) as [SimNode, SimNode];
  leave?.play(cluster, [cluster.nodes.indexOf(oldest)]);
  cluster.runUntil(cluster.nowMs + 5 * minute);
  expect(oldest.isGone).toBe(true);
  cluster.addNode(first).start();
  cluster.runUntil(cluster.nowMs + 5 * minute);
}

// A joining node that knows only one peer must not request half of the pool from it. That would leave half of the members with less than
// a third of their share, and one with six times its share.
it.each([1, 2, 3])('pool shares stay balanced while members are replaced, seed %i', (seed) => {
  const cluster = new Cluster(seed, members, {
    checkers: allCheckers,
    pools: [pool],
    tokenPlaces: 4,
  });
  cluster.runUntil(5 * minute);
  const entries = (): number => cluster.nodes[0]?.replica?.size ?? Number.NaN;
  const before = entries();
  const replaced = 28;
  for (let count = 0; count < replaced; count += 1) replaceOne(cluster);
  expect(cluster.violation).toBe(undefined);
  const view = cluster.nodes[0]?.replica?.view;
  const living = cluster.nodes.filter(({ isUp }) => isUp);
  const shares = living.map(({ member }) => Number(view?.shares(pool.name).get(member) ?? 0n));
  const fair = 2 ** 16 / members;
  const inOrder = shares.map((share) => share / fair).sort((one, other) => one - other);
  expect(inOrder[members / 2 - 1]).toBeGreaterThan(0.4);
  expect(inOrder.at(-1)).toBeLessThan(6);
  // A member that leaves is a guardian of six registers, and each of them publishes a reconfiguration.
  expect((entries() - before) / replaced).toBeLessThan(16);
});
