import { describe, expect, it } from 'vitest';
import type { Message } from '../contract/index.ts';
import { TestCluster } from '../reducer/testCluster.ts';
import { announcements, grantRecord, pool } from '../reducer/testEntries.ts';
import { bootedNode, type TestNode } from '../reducer/testNode.ts';
import { queueIntent } from '../writes/index.ts';

const request: Message = {
  type: 'request',
  pool: pool.name,
  length: 26,
  needed: true,
  inCounter: 0,
};

/** A founder that is writing a grant for `b` to its disk. */
function writing(): TestNode {
  const node = bootedNode();
  node.isDiskSlow = true;
  expect(node.receive('b', request)).toEqual(['persist']);
  return node;
}

describe('a register without guardians', () => {
  it('runs one write at a time, and batches the changes that arrive meanwhile into the next', () => {
    const node = writing();
    expect([...node.receive('c', request), ...node.receive('d', request)]).toEqual([]);
    expect(node.store()).toEqual(['b: grant 1 of 10.0.0.64/26', 'persist']);
    expect(node.store()).toEqual(['c: grant 1 of 10.0.0.192/26', 'd: grant 1 of 10.0.0.128/26']);
  });

  it('changes its estate only once the write is stored', () => {
    const node = writing();
    expect(node.estate.out).toEqual({});
    node.store();
    expect(node.estate.out).toEqual({ b: 1 });
  });

  it('ignores the result of a write with another id', () => {
    const node = writing();
    expect(node.apply({ type: 'persisted', write: 99 })).toEqual([]);
    expect(node.apply({ type: 'persistFailed', write: 99, reason: 'x' })).toEqual([]);
    expect(node.estate.out).toEqual({});
  });
});

describe('a write that failed', () => {
  it('is retried after a pause, and raises the storage alarm until it succeeds', () => {
    const node = writing();
    expect(node.fail()).toEqual(['alarm storage']);
    expect(node.advance(999)).toEqual([]);
    expect(node.advance(1)).toEqual(['persist']);
    expect(node.alarms).toEqual(['storage']);
    expect(node.store()).toEqual(['b: grant 1 of 10.0.0.64/26']);
    expect(node.alarms).toEqual([]);
  });

  it('loses nothing that guardians had decided', () => {
    const cluster = new TestCluster(['a', 'b', 'c']);
    const node = cluster.node('a');
    node.isDiskSlow = true;
    const did = cluster.apply('a', { type: 'wanted', pool: pool.name });
    expect(did).toEqual(['b: accept', 'c: accept', 'persistAcceptor', 'persist']);
    node.fail();
    expect(node.advance(1_000)).toContain('persist');
    expect(node.store()).toContain('publishBlock 10.0.0.64/26');
  });
});

it('a node publishes entries only once they are stored, and gossips them before it acknowledges the grant', () => {
  const node = bootedNode({ member: 'b' });
  node.connect('a');
  node.isDiskSlow = true;
  const record = grantRecord('10.0.1.0/26', 'b');
  node.receive('a', { type: 'grant', counter: 1, record });
  expect(node.replica.members.size + node.replica.size).toBe(0);
  expect(node.store().slice(0, 2)).toEqual(['gossip', 'a: ack 1']);
  expect(node.replica.size).toBe(1);
});

it('a node publishes new entries before it republishes old ones', () => {
  const node = bootedNode();
  node.receiveGossip(...announcements('b'));
  node.connect('b');
  node.isDiskSlow = true;
  const ids = node.replica.ids();
  queueIntent(node.turn(), { kind: 'republish', ids });
  queueIntent(node.turn(), { kind: 'publish', entries: announcements('c') });
  node.advance(1);
  expect(node.queue).toEqual([{ kind: 'republish', ids }]);
  expect(node.store()).toEqual(['gossip', 'persist']);
  expect(node.store()).toEqual(['gossip']);
});
