// One test for each reason that step.ts gives for the order of its stages.
import { describe, expect, it } from 'vitest';
import { fakeSigner } from '../../crypto/index.ts';
import { recordId, signMember } from '../../entries/idsAndSignatures.ts';
import { signGiveUp, signProperties, signRevocation, signRuling } from '../../entries/index.ts';
import type { ClusterEntry, MemberBody } from '../../entries/types.ts';
import { setOf } from '../../register/fixtures.ts';
import type { Input, Message } from '../contract/index.ts';
import { TestCluster } from './testCluster.ts';
import {
  announcements,
  forceForgetProof,
  founder,
  grantedHolding,
  grantRecord,
  guardiansProof,
  network,
  pool,
  poolRequest,
  restoreProof,
} from './testEntries.ts';
import { bootedNode, TestNode } from './testNode.ts';

const authority = fakeSigner(founder);
const full: Input = {
  type: 'usage',
  blocks: [{ pool: pool.name, prefix: '10.0.0.0/26', used: 64 }],
};

/** The body of an announcement. */
function called(name: string): Omit<MemberBody, 'network' | 'member' | 'sequence'> {
  return { name, zone: '', store: 'sa', nodeAddresses: [], dial: [] };
}

/** The grant of half of the pool to `b`, its first one. */
const half: Message = { type: 'grant', counter: 1, record: grantRecord('10.0.0.0/17', 'b') };

/** What follows when a member that has no space gets half of the pool, and in the same write these entries. */
function getsHalf(node: TestNode, ...entries: readonly ClusterEntry[]): readonly string[] {
  node.isDiskSlow = true;
  node.apply({ type: 'announce', body: called('other') });
  node.receive(founder, half);
  node.apply({ type: 'membership', entries });
  node.store();
  node.isDiskSlow = false;
  return node.store();
}

describe('the order of the stages in a step ensures that', () => {
  it("a pool's new exclusions apply before a block is opened", () => {
    const node = bootedNode({ member: 'b' });
    const properties = { exclude: ['10.0.0.0/18'] };
    getsHalf(
      node,
      signProperties(authority, { network, pool: pool.name, sequence: 1, properties }),
    );
    expect(node.blocks).toEqual(['10.0.64.0/26 open']);
  });

  it('a force-forgotten node stops before another stage queues a write', () => {
    const node = bootedNode({ member: 'b' });
    node.connect('c', 'd');
    const did = node.receiveGossip(...announcements('b', 'c', 'd'), forceForgetProof('b', 'c'));
    expect(did).toEqual(['storeLater', 'alarm forgotten']);
  });

  it('a revoked node stops before it opens another block', () => {
    const node = bootedNode({ member: 'b' });
    node.connect('a');
    const did = getsHalf(node, signRevocation(authority, { network, member: 'b', sequence: 1 }));
    expect(did).toEqual(['gossip', 'a: ack 1', 'alarm revoked']);
  });

  it('a register that a census has returned is restored before anything is written to it', () => {
    const cluster = new TestCluster(['a', 'b', 'c']);
    const node = cluster.node('a');
    node.connect('d');
    const did = node.receiveGossip(...announcements('d'), restoreProof('a', 2, 'c'));
    expect(did.slice(0, 2)).toEqual(['storeLater', 'persistAcceptor']);
  });

  it('a node that is no longer booted queues no further write', () => {
    const node = bootedNode({ member: 'b' });
    node.isDiskSlow = true;
    node.receive(founder, half);
    // The register turns out to have guardians, so the boot on its own store does not count.
    node.receiveGossip(guardiansProof('b', setOf(2, 'g', 'h', 'i')));
    node.store();
    expect([node.isBooted, node.queue]).toEqual([false, []]);
  });

  it('a block that a dispute resolution reopens is counted before further blocks are opened', () => {
    const mine = grantRecord('10.0.128.0/26', 'b');
    const holdings = [{ ...grantedHolding(mine), use: 'committed' as const }];
    const node = bootedNode({ member: 'b', past: { holdings } });
    node.receiveGossip(mine, grantRecord('10.0.128.0/26', 'c'));
    expect(node.blocks).toEqual(['10.0.128.0/26 closed']);
    const stands = [recordId(mine.body)];
    getsHalf(node, signRuling(authority, { network, sequence: 1, stands, yields: [] }));
    expect(node.blocks).toEqual(['10.0.128.0/26 open']);
  });

  it('the recipient of the keystone adds a pending pool before it can grant the keystone away', () => {
    const node = bootedNode({ member: 'b' });
    node.receiveGossip(poolRequest('more', '10.9.0.0/20'));
    node.isDiskSlow = true;
    node.receive(founder, half);
    node.store();
    expect(node.store()).toContain('publishBlock 10.0.0.0/26');
    expect(node.estate.unpublished).toHaveLength(1);
  });

  it('a usage report opens a new block without waiting for a tick', () => {
    expect(bootedNode().apply(full)).toEqual(['persist', 'publishBlock 10.0.0.64/26']);
  });

  it('the register moves to other guardians only while no write is under way', () => {
    const node = bootedNode();
    node.receiveGossip(...announcements('a', 'b', 'c'));
    node.connect('b');
    node.isDiskSlow = true;
    node.apply(full);
    expect(node.connect('c')).toEqual(['c: hello']);
    expect(node.store()).toContain('c: enlist');
  });

  it('peers are chosen after a change of guardians has been applied', () => {
    const guardians = setOf(2, 'm1', 'm2', 'm3');
    const node = new TestNode({ past: { guardians }, tuning: { meshUpTo: 4, neighbours: 1 } });
    node.start();
    const kept = (): readonly string[] => [...(node.turn().state.stayConnectedTo?.keys() ?? [])];
    node.receiveGossip(...announcements('a', 'm1', 'm2', 'm3', 'm4', 'm5'));
    expect(kept()).toEqual(['m1', 'm2', 'm3']);
    node.isDiskSlow = true;
    node.receiveGossip(restoreProof('a', 2, 'm1'));
    expect(kept()).toHaveLength(1);
  });

  it('an heir sends its census request to other members before it stores its own reply', () => {
    const node = bootedNode();
    node.receiveGossip(...announcements('a', 'b', 'x'));
    node.connect('b');
    const order = signGiveUp(network, authority, { member: 'x', heir: 'a' });
    expect(node.apply({ type: 'giveUp', orders: [order], now: false })).toEqual([
      'b: census',
      'persist',
    ]);
    expect(node.estate.shut).toEqual(['x']);
  });

  it('a census reply waits for every write that the same step has queued', () => {
    const node = bootedNode();
    node.apply({ type: 'announce', body: called('now') });
    node.connect('b');
    node.isDiskSlow = true;
    const orders = [signGiveUp(network, authority, { member: 'x', heir: 'b' })];
    node.receive('b', { type: 'census', owners: ['x'], stuck: [], orders });
    // An earlier start of this node announced another name, which the next write corrects.
    const earlier = { network, member: 'a', sequence: 9, ...called('earlier') };
    node.receiveGossip(signMember(authority, earlier));
    expect(node.store()).toEqual(['persist']);
    expect(node.store()).toEqual(['gossip', 'b: censusAnswer']);
  });

  it('decided records are published together with the write of the same step', () => {
    const node = bootedNode();
    node.connect('b');
    node.isDiskSlow = true;
    node.receiveGossip(poolRequest('more', '10.9.0.0/20'));
    node.apply(full);
    expect(node.store()).toEqual(['persist']);
    expect(node.store()).toEqual(['gossip', 'publishBlock 10.0.0.64/26', 'persist']);
  });
});
