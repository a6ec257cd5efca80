import { describe, expect, it } from 'vitest';
import type { Checkpoint } from '../../checkpoint/index.ts';
import { fakeSigner } from '../../crypto/index.ts';
import { signGiveUp } from '../../entries/index.ts';
import { alarmsOf } from '../reducer/index.ts';
import { TestCluster } from '../reducer/testCluster.ts';
import { network, poolRequest } from '../reducer/testEntries.ts';
import { refuseIfUndoesCensus } from './undone.ts';
import { mayVote } from './vote.ts';

let renames = 0;

/** Enough entries and time for one more checkpoint. */
function age(cluster: TestCluster, members = 'abcd') {
  for (const member of members.repeat(10)) {
    const name = `${member}${++renames}`;
    const body = { zone: '', store: `s${member}`, nodeAddresses: [], dial: [], name };
    cluster.apply(member, { type: 'announce', body, level: 2 });
  }
  cluster.advance(130_000);
}

function forceForget(cluster: TestCluster, members: string) {
  const order = (member: string) => signGiveUp(network, fakeSigner('a'), { member, heir: 'd' });
  const [first = '', ...others] = members;
  cluster.apply('d', { type: 'giveUp', now: true, orders: [order(first), ...others.map(order)] });
  cluster.advance(60_000);
}

function join(cluster: TestCluster, member: string) {
  const node = cluster.join(member);
  const body = { zone: '', store: `s${member}`, nodeAddresses: [], dial: [], name: member };
  cluster.apply(member, { type: 'announce', body, level: 2 });
  cluster.advance(5_000);
  return node;
}

/** `d` misses a new pool and a checkpoint, force-forgets the others, and adds an overlapping pool. */
function afterCensus(hasCheckpoint: boolean) {
  const cluster = new TestCluster([...'abcd'], { checkpointEntries: 8, checkpointMs: 60_000 });
  const body = { zone: '', store: 'sd', nodeAddresses: [], dial: [], name: 'd' };
  cluster.apply('d', { type: 'announce', body, level: 2 });
  if (hasCheckpoint) age(cluster);
  cluster.down('d');
  cluster.apply('a', { type: 'membership', entries: [poolRequest('undone', '10.9.0.0/20')] });
  age(cluster);
  cluster.down('a', 'b', 'c');
  for (const peer of 'abc') cluster.node('d').applyRaw({ type: 'disconnected', peer });
  cluster.up('d');
  cluster.advance(200_000);
  forceForget(cluster, 'abc');
  cluster.apply('d', { type: 'membership', entries: [poolRequest('added', '10.9.0.0/21')] });
  cluster.advance(60_000);
  expect(poolsOf(cluster, 'a')).toEqual(['default', 'undone']);
  expect(poolsOf(cluster, 'd')).toEqual(['default', 'added']);
  return cluster;
}

const poolsOf = (cluster: TestCluster, member: string) => [
  ...cluster.node(member).replica.pools.current.keys(),
];

const causesOf = (cluster: TestCluster, member: string) =>
  alarmsOf(cluster.node(member).turn().state).map(({ cause }) => cause);

describe.each([
  ['the first checkpoint', false],
  ['a later checkpoint', true],
])('a force-forgotten machine that returns with %s', (_, hasCheckpoint) => {
  it('does not undo the census', () => {
    const cluster = afterCensus(hasCheckpoint);
    const view = cluster.node('d').replica.view.canonicalBytes();
    cluster.restart('a');
    cluster.advance(300_000);
    const causes = causesOf(cluster, 'd');
    const id = cluster.node('a').replica.checkpoint?.id ?? '';
    cluster.apply('d', { type: 'takeCheckpoint', id });
    expect(poolsOf(cluster, 'd')).toEqual(['default', 'added']);
    expect(cluster.node('d').replica.view.canonicalBytes()).toEqual(view);
    expect(causes).toEqual([]);
  });

  it('does not make a joining node end up with that checkpoint', () => {
    const cluster = afterCensus(hasCheckpoint);
    cluster.up('a');
    cluster.advance(1_000);
    cluster.down('d');
    const { replica } = join(cluster, 'e');
    cluster.up('d');
    cluster.advance(60_000);
    expect(replica.checkpoint?.id).toBe(cluster.node('d').replica.checkpoint?.id);
    expect(poolsOf(cluster, 'e')).toEqual(['default', 'added']);
  });

  it('learns that it was forgotten', () => {
    const cluster = afterCensus(hasCheckpoint);
    cluster.up('a');
    cluster.advance(1_000);
    expect(causesOf(cluster, 'a')).toContain('force-forgotten');
  });
});

/** `e` joins through `a` while the remaining members are unreachable, and then meets them. Returns its checkpoint's id. */
function mislead(cluster: TestCluster, remaining = 'd') {
  cluster.down(...remaining);
  cluster.up('a');
  const id = join(cluster, 'e').replica.checkpoint?.id ?? '';
  expect(poolsOf(cluster, 'e')).toEqual(['default', 'undone']);
  cluster.down('a');
  for (const member of remaining) cluster.up(member);
  cluster.advance(200_000);
  return id;
}

describe('a checkpoint that would undo a census, offered by a joining node,', () => {
  it.each([false, true])(
    "is refused with an alarm, even on an operator's command (the node has an earlier checkpoint: %s)",
    (hasCheckpoint) => {
      const cluster = afterCensus(hasCheckpoint);
      const id = mislead(cluster);
      cluster.apply('d', { type: 'takeCheckpoint', id });
      expect(poolsOf(cluster, 'd')).toEqual(['default', 'added']);
      expect([...cluster.node('d').replica.view.ownedBy('a')]).toEqual([]);
      expect(causesOf(cluster, 'd')).toEqual(['undone']);
    },
  );

  it('does not replace a checkpoint that contains the census', () => {
    const cluster = afterCensus(false);
    for (const member of 'fg') join(cluster, member);
    cluster.advance(130_000);
    const id = mislead(cluster, 'dfg');
    expect(causesOf(cluster, 'd')).toEqual(['undone']);
    cluster.apply('d', { type: 'takeCheckpoint', id });
    expect(poolsOf(cluster, 'd')).toEqual(['default', 'added']);
    expect(causesOf(cluster, 'e')).toContain('conflict');
    cluster.apply('e', {
      type: 'takeCheckpoint',
      id: cluster.node('d').replica.checkpoint?.id ?? '',
    });
    cluster.advance(60_000);
    expect(poolsOf(cluster, 'e')).toEqual(['default', 'added']);
    expect(causesOf(cluster, 'd')).toEqual([]);
  });

  it('does not keep the heir from voting on checkpoints, or from force-forgetting the joining node', () => {
    const cluster = afterCensus(false);
    mislead(cluster);
    expect(mayVote(cluster.node('d').turn())).toBe(true);
    cluster.down('e');
    cluster.advance(200_000);
    forceForget(cluster, 'e');
    expect(cluster.node('d').replica.registers.isGone('e')).toBe(true);
    expect(causesOf(cluster, 'd')).toEqual([]);
  });
});

it('a node adopts a checkpoint from before a census if the heir has it, and later checkpoints too', () => {
  const cluster = new TestCluster([...'abcd'], { checkpointEntries: 8, checkpointMs: 60_000 });
  const idOf = (member: string) => cluster.node(member).replica.checkpoint?.id;
  cluster.apply('a', { type: 'membership', entries: [poolRequest('kept', '10.9.0.0/20')] });
  age(cluster);
  cluster.down('a', 'b', 'c');
  cluster.advance(200_000);
  forceForget(cluster, 'abc');
  const before = idOf('d');
  const heir = cluster.node('d');
  expect(refuseIfUndoesCensus(heir.turn(), heir.replica.checkpoint as Checkpoint)).toBe(false);
  expect(join(cluster, 'e').replica.registers.isOverridden('a')).toBe(true);
  expect(idOf('e')).toBe(before);
  for (const member of 'fg') join(cluster, member);
  cluster.down('e');
  age(cluster, 'dfg');
  cluster.up('e');
  cluster.advance(60_000);
  expect(idOf('e')).not.toBe(before);
  expect(idOf('e')).toBe(idOf('d'));
});

it('a checkpoint does not count as undoing a census if it covers log entries that the heir has missed', () => {
  const cluster = afterCensus(false);
  const checkpoint = cluster.node('a').replica.checkpoint as Checkpoint;
  const logs = checkpoint.base.logs.map((log) => ({ ...log, next: log.next + 1_000 }));
  const later = { ...checkpoint, base: { ...checkpoint.base, logs } };
  expect(refuseIfUndoesCensus(cluster.node('d').turn(), later)).toBe(false);
  expect(refuseIfUndoesCensus(cluster.node('d').turn(), checkpoint)).toBe(true);
});
