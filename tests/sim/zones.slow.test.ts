// Pools by zone beside other features. Nodes with odd numbers are in the pool's zone; the founder is not.
import type { Pool } from '@hedgerow/core/internal/pool';
import * as testing from '@hedgerow/core/testing';
import { type Cluster, type ClusterOptions, tellForget } from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { claimsRunDir } from '../../packages/node-agent/src/testing/claimsRunDir.ts';
import { minute, nodeAt, tuning, wait } from './mutants/helpers.ts';
import { rezoned } from './mutants/zoning.ts';
import { die, settleAndCheck, startCluster } from './scriptedCluster.ts';

const layout = { blockLength: 29, subnet: 'pool' } as const;
const pool: Pool = { name: 'lan', prefix: '10.96.0.0/26', ...layout, zone: ['zone-1'] };

function zoned(size: number, more: Partial<Pool> = {}, options: ClusterOptions = {}): Cluster {
  return startCluster(1, size, {
    zones: 2,
    pools: [{ ...pool, ...more }],
    runDir: claimsRunDir,
    ...options,
  });
}

/** The number of addresses that each zone owns. */
function owned(cluster: Cluster): Record<string, number> {
  const sums: Record<string, number> = {};
  for (const [owner, share] of nodeAt(cluster, 0).replica?.view.shares('lan') ?? []) {
    const zone = cluster.nodes.find(({ member }) => member === owner)?.zone ?? '';
    sums[zone] = (sums[zone] ?? 0) + Number(share);
  }
  return sums;
}

function rezone(cluster: Cluster, zone: string): void {
  const entries = [cluster.replicas.change('lan', { zone: [zone] })];
  nodeAt(cluster, 0).take({ type: 'membership', entries });
  wait(cluster, minute);
}

it("changing a pool's zone breaks no invariant", () => {
  expect(rezoned(testing)).toBe(undefined);
});

it('the founder grants 12 pools to their zone without pausing between pools', () => {
  const pools = Array.from({ length: 12 }, (_, index) => ({
    ...pool,
    name: `p${index}`,
    prefix: `10.${index}.0.0/24`,
  }));
  const cluster = new testing.Cluster(1, 3, { zones: 2, pools, checkers: testing.allCheckers });
  // In virtual time. With a pause after each pool, this would take 6 s.
  cluster.runUntil(2_500);
  expect(nodeAt(cluster, 0).disk.register.estate.holdings).toEqual([]);
  expect(cluster.violation).toBe(undefined);
});

it('a whole pool moves to its zone in spite of a quota, including its static area and space added later', () => {
  const spare = { name: 'spare', prefix: '10.96.0.0/24', ...layout };
  const cluster = zoned(3, { quota: 25, static: ['10.96.0.32/27'] }, { spare });
  expect(owned(cluster)).toEqual({ 'zone-1': 64 });
  const growth = cluster.replicas.want(
    { name: 'lan', prefix: '10.96.0.0/25', ...layout },
    pool.prefix,
  );
  nodeAt(cluster, 0).take({ type: 'membership', entries: [growth] });
  wait(cluster, minute);
  expect(owned(cluster)).toEqual({ 'zone-1': 128 });
  expect(cluster.violation).toBe(undefined);
});

it("another zone keeps the space of a zone's last member until a new member joins that zone", () => {
  const cluster = zoned(3);
  nodeAt(cluster, 1).isLeaving = true;
  nodeAt(cluster, 1).take({ type: 'leave' });
  wait(cluster, 3 * minute);
  expect(owned(cluster)).toEqual({ 'zone-0': 64 });
  cluster.addNode(nodeAt(cluster, 0)).start();
  wait(cluster, minute);
  expect(owned(cluster)).toEqual({ 'zone-1': 64 });
  expect(cluster.violation).toBe(undefined);
});

it("an heir returns a forgotten member's blocks to their zone only after the hold-down", () => {
  const cluster = zoned(5);
  die(nodeAt(cluster, 1));
  wait(cluster, minute);
  cluster.tried.add('forget');
  tellForget(nodeAt(cluster, 0), nodeAt(cluster, 1).member, false);
  wait(cluster, minute);
  expect(owned(cluster)['zone-0']).toBeGreaterThan(0);
  settleAndCheck(cluster);
  expect(owned(cluster)).toEqual({ 'zone-1': 64 });
});

it("a node does not report a pool as full while a block is still in use in the pool's former zone", () => {
  const cluster = zoned(3, { prefix: '10.96.0.0/29' });
  nodeAt(cluster, 1).containers.add();
  rezone(cluster, 'zone-0');
  nodeAt(cluster, 0).containers.add();
  wait(cluster, 6_000);
  const searches = [...(nodeAt(cluster, 0).state?.searches?.values() ?? [])];
  expect(searches).toMatchObject([{ shortage: { kind: 'stranded' } }]);
  nodeAt(cluster, 1).containers.del(0);
  wait(cluster, minute);
  expect(owned(cluster)).toEqual({ 'zone-0': 8 });
});

it('a sticky name keeps its address when the pool moves to another zone', () => {
  const cluster = zoned(3, { blockLength: 32, stickyMs: 60 * minute });
  const [from, to] = [nodeAt(cluster, 1).containers, nodeAt(cluster, 2).containers];
  from.add('db');
  rezone(cluster, 'zone-0');
  expect(owned(cluster)).toEqual({ 'zone-0': 63, 'zone-1': 1 });
  const { addresses } = from.running[0] ?? {};
  from.del(0);
  wait(cluster, 5_000);
  expect(owned(cluster)).toEqual({ 'zone-0': 64 });
  to.add('db');
  wait(cluster, 5_000);
  expect(to.running).toMatchObject([{ addresses }]);
  expect(cluster.violation).toBe(undefined);
});

it('a pool moves to a zone to which its owner has no connection', () => {
  // No member requests space of a disabled pool.
  const cluster = zoned(
    30,
    { disabled: true, zone: ['zone-29'] },
    { zones: 30, tuning: { ...tuning, meshUpTo: 4 } },
  );
  wait(cluster, 3 * minute);
  const owner = nodeAt(cluster, 29);
  const far = cluster.nodes.find(
    (node) => node !== owner && !owner.state?.peers.get(node.member)?.connected,
  );
  rezone(cluster, far?.zone ?? '');
  expect(owned(cluster)).toEqual({ [far?.zone ?? '']: 64 });
});
