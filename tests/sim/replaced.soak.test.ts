// Members of a cluster leave and others join, one after the other.
import { allCheckers, allFaultEvents, Cluster, type SimNode } from '@hedgerow/core/testing';
import { expect, it } from 'vitest';

const minute = 60_000;
const pool = { name: 'default', prefix: '10.0.0.0/16', blockLength: 26, subnet: 'pool' } as const;
const members = 14;

/** The longest there is leaves, but for the first: that lets the next one in. */
function replaceOne(cluster: Cluster): void {
  const leave = allFaultEvents.find(({ name }) => name === 'leave');
  const [first, oldest] = cluster.nodes.filter(({ isUp }) => isUp) as [SimNode, SimNode];
  leave?.play(cluster, [cluster.nodes.indexOf(oldest)]);
  cluster.runUntil(cluster.nowMs + 5 * minute);
  expect(oldest.isGone).toBe(true);
  cluster.addNode(first).start();
  cluster.runUntil(cluster.nowMs + 5 * minute);
}

// Each newcomer had asked whom it met first for half of the pool, before it knew of anybody else, and so each got half of what that one
// had left. Half of the members had less than a third of their share then, and one had six times as much.
it.each([1, 2, 3])('who comes later has its share of the pool as well, seed %i', (seed) => {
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
