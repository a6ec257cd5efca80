import { expect, it } from 'vitest';
import {
  formatPrefix,
  mergePrefixes,
  overlaps,
  prefixOf,
  sizeOf,
  supernet,
} from '../../address/index.ts';
import type { Prefix } from '../../address/types.ts';
import { firstEstate } from '../../estate/index.ts';
import { bornRecord } from '../../register/index.ts';
import type { SimNode } from '../../testing/machine/node.ts';
import { settledCluster } from '../../testing/run/lossFixtures.ts';
import { registerRules } from '../guarding/index.ts';
import { TestCluster } from '../reducer/testCluster.ts';
import { announcements, founder, grantRecord, pool, sealProof } from '../reducer/testEntries.ts';
import { bootedNode, TestNode } from '../reducer/testNode.ts';

/** Starts a leave, kills the agent as soon as the condition holds, and restarts it. */
function interrupted(seed: number, isSo: (leaver: SimNode) => boolean): SimNode {
  const cluster = settledCluster(5, seed);
  const leaver = cluster.nodes[2] as SimNode;
  leaver.take({ type: 'leave' });
  const untilMs = cluster.nowMs + 600_000;
  while (!isSo(leaver) && cluster.nowMs < untilMs) {
    if (leaver.containers.running.length > 0) leaver.containers.del(0);
    cluster.runUntil(untilMs, cluster.steps + 1);
  }
  expect(isSo(leaver)).toBe(true);
  leaver.crash('half-way', true);
  cluster.runUntil(cluster.nowMs + 20_000);
  // The shell resumes the leave, and switches the node off once it has left.
  leaver.isLeaving = true;
  leaver.start();
  cluster.runUntil(cluster.nowMs + 600_000);
  return leaver;
}

it.each([1, 2, 3])(
  'a leave completes after a crash while its grants are in flight, seed %i',
  (seed) => {
    const leaver = interrupted(seed, ({ disk }) => disk.register.estate.outbox.length > 0);
    expect(leaver.isGone).toBe(true);
    expect(leaver.cluster.violation).toBe(undefined);
  },
);

it.each([1, 2, 3])('a leave completes after a crash that follows the seal, seed %i', (seed) => {
  const leaver = interrupted(seed, ({ disk }) => disk.register.estate.sealed === true);
  expect(leaver.isGone).toBe(true);
  expect(leaver.alarms).toEqual([]);
  expect(leaver.cluster.violation).toBe(undefined);
});

it('the only two members, leaving at once, do not grant the same space back and forth forever', () => {
  const cluster = settledCluster(2, 7);
  for (const node of cluster.nodes) {
    // Neither can seal its register while its container runs.
    node.containers.add();
    cluster.runUntil(cluster.nowMs + 1_000);
    node.take({ type: 'leave' });
  }
  cluster.runUntil(cluster.nowMs + 120_000);
  const counters = (): readonly unknown[] =>
    cluster.nodes.map(({ disk }) => disk.register.estate.out);
  const before = structuredClone(counters());
  cluster.runUntil(cluster.nowMs + 120_000);
  expect(counters()).toEqual(before);
  const holdings = cluster.nodes.flatMap(({ disk }) => disk.register.estate.holdings);
  expect(holdings.length).toBeGreaterThan(0);
});

// Four leaving nodes did not know that their recipients were leaving too, and passed the same space around endlessly (nightly seed 2400000353).
it('a leaving node grants nothing to a member whose acknowledgement says that it is leaving too', () => {
  const node = new TestNode();
  node.start();
  node.receiveGossip(...announcements('b'));
  node.connect('b');
  const heirs = (): readonly string[] => node.estate.outbox.map(({ to }) => to);
  node.receive('b', { type: 'request', pool: pool.name, length: 24, needed: true, inCounter: 0 });
  expect(heirs()).toEqual(['b']);
  node.receive('b', { type: 'ack', counter: 1, isLeaving: true });
  node.applyRaw({ type: 'leave' });
  node.advance(60_000);
  expect(heirs()).toEqual([]);
});

it('a leaving node grants reserve with orphaned allocations only after their containers have ended', () => {
  const strays = ['10.0.9.0/26', '10.0.40.0/26'].map((prefix) => ({ pool: pool.name, prefix }));
  const node = new TestNode();
  node.start({ found: strays.map((each) => ({ ...each, used: 1 })) });
  node.receiveGossip(...announcements('b'));
  node.connect('b');
  node.applyRaw({ type: 'leave' });
  const given = (): readonly string[] => node.estate.outbox.map(({ record }) => record.body.prefix);
  // The node first waits for blocks to become empty, so that it can grant them with the reserve.
  expect(given()).toEqual([]);
  node.clock.nowMs += 60_000;
  node.applyRaw({ type: 'tick' });
  const strayed = (): readonly string[] =>
    given().filter((one) => strays.some(({ prefix }) => overlaps(prefixOf(one), prefixOf(prefix))));
  expect([given().length > 0, strayed()]).toEqual([true, []]);
  node.applyRaw({ type: 'usage', blocks: [] });
  for (const each of strays) node.applyRaw({ type: 'withdrawn', ...each });
  expect(strayed().length).toBeGreaterThan(0);
});

// Each piece costs one record at every later transfer.
it('a leaving node waits for its open block to be withdrawn, so that it can grant its space in few prefixes', () => {
  const cluster = new TestCluster([founder, 'b', 'c']);
  const pieces = cluster.node(founder).estate.holdings;
  const open = pieces.filter(({ use }) => use === 'committed');
  const done = [...cluster.apply(founder, { type: 'leave' })];
  expect(done.join()).not.toContain('grant');
  for (const { prefix } of open) {
    done.push(...cluster.apply(founder, { type: 'withdrawn', pool: pool.name, prefix }));
  }
  const grants = new Set(
    [...done, ...cluster.advance(5_000)].filter((each) => each.includes('grant')),
  );
  expect([open.length, pieces.length > 5, grants.size < 3]).toEqual([1, true, true]);
});

it.each([...'bcde'])(
  'the leaving member %s grants its prefix to the owner of the adjacent half',
  (leaver) => {
    const cluster = new TestCluster([founder, ...'bcde']);
    const { holdings } = cluster.node(leaver).estate;
    const [whole] = mergePrefixes(holdings.map(({ prefix }) => prefixOf(prefix)));
    const { view } = cluster.node(founder).replica;
    const isFirst = whole?.value === supernet(whole as Prefix)?.value;
    const beside = (whole?.value ?? 0n) + (isFirst ? sizeOf(whole as Prefix) : -1n);
    const owner = (value: bigint): string | undefined =>
      view.lookup(pool.name, formatPrefix({ family: 4, value, length: 32 }))?.owner;
    const other = owner(beside);
    cluster.apply(leaver, { type: 'leave' });
    for (const { prefix, use } of holdings) {
      if (use === 'committed')
        cluster.apply(leaver, { type: 'withdrawn', pool: pool.name, prefix });
    }
    cluster.advance(5_000);
    expect(owner(whole?.value ?? 0n)).toBe(other);
  },
);

it.each([
  ['grants to it once it connects', true],
  ['grants to another member if it does not connect', false],
])(
  'in a large cluster, a leaving node dials the owner of the adjacent space, and %s',
  (_, comes) => {
    const node = bootedNode({ tuning: { meshUpTo: 4, neighbours: 2 } });
    node.receiveGossip(...announcements('a', 'b', 'c', 'd', 'e', 'f'));
    node.connect('b', 'f');
    node.receive('f', { type: 'request', pool: pool.name, length: 17, needed: true, inCounter: 0 });
    node.receive('f', { type: 'ack', counter: 1 });
    node.applyRaw({ type: 'disconnected', peer: 'f' });
    const receivers = (): readonly string[] => node.estate.outbox.map(({ to }) => to);
    node.applyRaw({ type: 'leave' });
    for (const { prefix, use } of node.estate.holdings) {
      if (use === 'committed') node.applyRaw({ type: 'withdrawn', pool: pool.name, prefix });
    }
    node.advance(1_000);
    expect([receivers(), node.turn().state.pendingDials.has('f')]).toEqual([[], true]);
    if (comes) node.connect('f');
    else node.advance(15_000);
    node.advance(1_000);
    expect(new Set(receivers())).toEqual(new Set([comes ? 'f' : 'b']));
  },
);

it('a new member that is told to leave does not seal its register before it has guardians', () => {
  const node = bootedNode({ member: 'b' });
  node.receiveGossip(...announcements('a', 'b', 'c'));
  node.connect('a', 'c');
  node.applyRaw({ type: 'leave' });
  // The other two never answer, so every attempt to move the register fails.
  for (let second = 0; second < 120; second += 1) node.advance(1_000);
  expect(node.estate.sealed).toBe(undefined);
});

it('a leaving guardian stays while a sealed register that it stores has a grant to deliver', () => {
  const leavesWith = (...recipients: readonly string[]): boolean => {
    const node = new TestNode({ member: 'b' });
    const outbox = recipients.map((to) => ({
      to,
      counter: 1,
      record: grantRecord('10.0.1.0/26', to),
    }));
    const value = { ...firstEstate('x', []), sealed: true as const, outbox };
    const record = bornRecord(
      registerRules(node.turn()),
      'x',
      { member: 'b', store: 'sb' },
      { version: 1, mark: '', value },
      2,
    );
    node.preload(...announcements('a', 'b'), sealProof('x'));
    node.start({ isAlone: true, acceptors: [record] });
    node.applyRaw({ type: 'leave' });
    for (let second = 0; second < 10; second += 1) node.advance(1_000);
    return node.turn().state.hasLeft;
  };
  expect([leavesWith(), leavesWith('a')]).toEqual([true, false]);
});

it('a leave completes after a restart even if only the replicated set proves its seal', () => {
  const node = new TestNode({ member: 'b', past: { bootNonce: 'start0' } });
  node.preload(...announcements('a', 'b'), sealProof('b'));
  node.start({ isLeaving: true });
  for (let second = 0; second < 10; second += 1) node.advance(1_000);
  expect(node.turn().state).toMatchObject({ booted: false, hasLeft: true });
});

it('a leave completes once the replicated set proves its seal, although its own writes have no quorum', () => {
  const cluster = new TestCluster([founder, ...'bcde']);
  const leaver = cluster.node('b');
  for (const other of [founder, ...'cde']) cluster.down(other);
  cluster.apply('b', { type: 'leave' });
  for (const { prefix, use } of leaver.estate.holdings) {
    if (use === 'committed') cluster.apply('b', { type: 'withdrawn', pool: pool.name, prefix });
  }
  cluster.advance(10_000);
  expect(leaver.turn().state.hasLeft).toBe(false);
  // The others have forgotten it, and no longer need it as a guardian.
  leaver.receiveGossip(...[founder, ...'bcde'].map(sealProof));
  cluster.advance(60_000);
  expect(leaver.turn().state).toMatchObject({ booted: true, quarantined: false, hasLeft: true });
});
