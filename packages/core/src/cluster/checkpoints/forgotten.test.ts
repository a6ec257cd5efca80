import { describe, expect, it } from 'vitest';
import { fakeSigner } from '../../crypto/index.ts';
import { signGiveUp } from '../../entries/index.ts';
import { alarmsOf } from '../reducer/index.ts';
import { TestCluster } from '../reducer/testCluster.ts';
import { network, wanted } from '../reducer/testEntries.ts';

let renames = 0;

/** Enough entries and time for one more checkpoint. */
function age(cluster: TestCluster) {
  for (const member of 'abcd'.repeat(10)) {
    const name = `${member}${++renames}`;
    const body = { zone: '', store: `s${member}`, nodeAddresses: [], dial: [], name };
    cluster.does(member, { type: 'announce', body, level: 2 });
  }
  cluster.pass(130_000);
}

/** `d` misses a new pool and a checkpoint, force-forgets the others, and adds an overlapping pool. */
function afterCensus(hasCheckpoint: boolean) {
  const cluster = new TestCluster([...'abcd'], { checkpointEntries: 8, checkpointMs: 60_000 });
  const body = { zone: '', store: 'sd', nodeAddresses: [], dial: [], name: 'd' };
  cluster.does('d', { type: 'announce', body, level: 2 });
  if (hasCheckpoint) age(cluster);
  cluster.down('d');
  cluster.does('a', { type: 'membership', entries: [wanted('undone', '10.9.0.0/20')] });
  age(cluster);
  cluster.down('a', 'b', 'c');
  for (const peer of 'abc') cluster.of('d').take({ type: 'disconnected', peer });
  cluster.up('d');
  cluster.pass(200_000);
  const order = (member: string) => signGiveUp(network, fakeSigner('a'), { member, heir: 'd' });
  cluster.does('d', { type: 'giveUp', now: true, orders: [order('a'), order('b'), order('c')] });
  cluster.pass(60_000);
  cluster.does('d', { type: 'membership', entries: [wanted('added', '10.9.0.0/21')] });
  cluster.pass(60_000);
  expect(poolsOf(cluster, 'a')).toEqual(['default', 'undone']);
  expect(poolsOf(cluster, 'd')).toEqual(['default', 'added']);
  return cluster;
}

const poolsOf = (cluster: TestCluster, member: string) => [
  ...cluster.of(member).replica.pools.current.keys(),
];

const causesOf = (cluster: TestCluster, member: string) =>
  alarmsOf(cluster.of(member).turn().state).map(({ cause }) => cause);

describe.each([
  ['the first checkpoint', false],
  ['a later checkpoint', true],
])('a force-forgotten machine that returns with %s', (_, hasCheckpoint) => {
  it('does not undo the census', () => {
    const cluster = afterCensus(hasCheckpoint);
    const view = cluster.of('d').replica.view.canonicalBytes();
    cluster.restart('a');
    cluster.pass(300_000);
    const causes = causesOf(cluster, 'd');
    const id = cluster.of('a').replica.checkpoint?.id ?? '';
    cluster.does('d', { type: 'takeCheckpoint', id });
    expect(poolsOf(cluster, 'd')).toEqual(['default', 'added']);
    expect(cluster.of('d').replica.view.canonicalBytes()).toEqual(view);
    expect(causes).toEqual([]);
  });

  it('does not pass it to a joining node', () => {
    const cluster = afterCensus(hasCheckpoint);
    cluster.up('a');
    cluster.pass(1_000);
    cluster.down('d');
    const { replica } = cluster.join('e');
    const body = { zone: '', store: 'se', nodeAddresses: [], dial: [], name: 'e' };
    cluster.does('e', { type: 'announce', body, level: 2 });
    cluster.pass(5_000);
    cluster.up('d');
    cluster.pass(60_000);
    expect(replica.checkpoint?.id).toBe(cluster.of('d').replica.checkpoint?.id);
    expect(poolsOf(cluster, 'e')).toEqual(['default', 'added']);
  });

  it('learns that it was forgotten', () => {
    const cluster = afterCensus(hasCheckpoint);
    cluster.up('a');
    cluster.pass(1_000);
    expect(causesOf(cluster, 'a')).toContain('force-forgotten');
  });
});
