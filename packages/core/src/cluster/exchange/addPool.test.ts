import { describe, expect, it } from 'vitest';
import { equalBytes } from '../../crypto/index.ts';
import type { SignedAddition } from '../../entries/types.ts';
import { TestCluster } from '../reducer/testCluster.ts';
import { grantRecord, poolRequest, root } from '../reducer/testEntries.ts';
import { bootedNode, type TestNode } from '../reducer/testNode.ts';

const more = poolRequest('more', '10.9.0.0/20');

function poolNames(node: TestNode): readonly string[] {
  return [...node.replica.pools.current.keys()];
}

function says(cluster: TestCluster, member: string, ...entries: SignedAddition[]): void {
  cluster.apply(member, { type: 'membership', entries });
}

/** All sets are equal, and so are pools and views. */
function agreed(...nodes: readonly TestNode[]): boolean {
  const [first, ...others] = nodes as [TestNode, ...TestNode[]];
  return others.every(
    ({ replica }) =>
      replica.hash() === first.replica.hash() &&
      JSON.stringify([...replica.pools.current]) ===
        JSON.stringify([...first.replica.pools.current]) &&
      equalBytes(replica.view.canonicalBytes(), first.replica.view.canonicalBytes()),
  );
}

describe('the owner of the keystone', () => {
  it('adds a pool that an authority requests, owns all of it, and opens a block at once', () => {
    const node = bootedNode();
    const done = node.receiveGossip(more);
    expect(poolNames(node)).toEqual(['default', 'more']);
    expect(done).toContain('publishBlock 10.9.0.0/26');
    expect(node.holdings).toContain('10.9.0.0/26 committed');
    expect(node.replica.view.shares('more')).toEqual(new Map([['a', 4096n]]));
    expect(node.estate.unpublished).toBeUndefined();
    expect(node.receiveGossip(poolRequest('third', '10.10.0.0/20'))).toContain(
      'publishBlock 10.10.0.0/26',
    );
  });

  it('adds no pool that overlaps an existing pool or has its name', () => {
    const node = bootedNode();
    node.receiveGossip(more);
    const before = node.estate;
    node.receiveGossip(
      poolRequest('wide', '10.8.0.0/15'),
      poolRequest('more', '10.11.0.0/20', 2),
      poolRequest('part', '10.0.7.0/24'),
    );
    expect(poolNames(node)).toEqual(['default', 'more']);
    expect(node.estate).toBe(before);
  });

  it("adds no pool without an authority's signature", () => {
    const node = bootedNode();
    node.receiveGossip(poolRequest('more', '10.9.0.0/20', 1, 'b'));
    expect(poolNames(node)).toEqual(['default']);
  });

  it('completes a pool addition after a crash between the write and its publication', () => {
    const node = bootedNode();
    node.isDiskSlow = true;
    node.receiveGossip(more);
    node.store();
    expect(node.estate.unpublished).toHaveLength(1);
    node.isDiskSlow = false;
    node.start({ isAlone: true });
    expect(poolNames(node)).toEqual(['default', 'more']);
    expect(node.estate.unpublished).toBeUndefined();
  });

  it('changes when the keystone address is granted, and the recipient then adds the requested pool', () => {
    const heir = bootedNode({ member: 'b' });
    heir.receiveGossip(more);
    expect(poolNames(heir)).toEqual(['default']);
    heir.connect('a');
    const grant = grantRecord('10.0.0.0/17', 'b', root);
    heir.receive('a', { type: 'grant', record: grant, counter: 1 });
    expect(poolNames(heir)).toEqual(['default', 'more']);
  });
});

describe('a cluster', () => {
  it('has an added pool on every node, also on one that joins later', () => {
    const cluster = new TestCluster(['a', 'b', 'c']);
    says(cluster, 'c', more);
    cluster.advance(30_000);
    const late = cluster.join('d');
    cluster.advance(120_000);
    for (const node of [cluster.node('a'), cluster.node('b'), cluster.node('c'), late]) {
      expect(node.blocks).toContainEqual(expect.stringMatching(/^10\.9\..* open$/));
    }
    expect(agreed(cluster.node('a'), cluster.node('b'), cluster.node('c'), late)).toBe(true);
  });

  it('adds only one of two overlapping pools that were requested during a partition', () => {
    const cluster = new TestCluster(['a', 'b', 'c']);
    cluster.down('c');
    says(cluster, 'b', more);
    cluster.advance(10_000);
    cluster.down('a', 'b');
    cluster.up('c');
    says(cluster, 'c', poolRequest('other', '10.9.8.0/21'));
    cluster.advance(10_000);
    expect(poolNames(cluster.node('c'))).toEqual(['default']);
    for (const member of ['a', 'b']) cluster.up(member);
    cluster.advance(200_000);
    const nodes = ['a', 'b', 'c'].map((member) => cluster.node(member));
    expect(nodes.map(poolNames)).toEqual(nodes.map(() => ['default', 'more']));
    expect(agreed(...nodes)).toBe(true);
  });

  it('can still add pools after the founder is forgotten', () => {
    const cluster = new TestCluster(['a', 'b', 'c'], { heartbeatMs: 10_000, reclaimMs: 60_000 });
    says(cluster, 'b', more);
    cluster.advance(10_000);
    cluster.down('a');
    says(cluster, 'b', poolRequest('next', '10.12.0.0/20'));
    cluster.advance(40_000, 'b');
    expect(poolNames(cluster.node('b'))).toEqual(['default', 'more']);
    cluster.apply('b', { type: 'forget', member: 'a', now: true });
    cluster.advance(60_000, 'b');
    for (const member of ['b', 'c']) {
      expect(poolNames(cluster.node(member))).toEqual(['default', 'more', 'next']);
    }
    expect(agreed(cluster.node('b'), cluster.node('c'))).toBe(true);
  });
});
