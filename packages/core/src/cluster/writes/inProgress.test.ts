import { describe, expect, it } from 'vitest';
import type { Message } from '../contract/index.ts';
import { TestCluster } from '../reducer/testCluster.ts';
import { grantRecord, pool } from '../reducer/testEntries.ts';
import { bootedNode, type TestNode } from '../reducer/testNode.ts';
import {
  hasOutstandingGrant,
  isAcceptancePending,
  isAcknowledgementPending,
  isChangePending,
  isPublishingRecord,
  queueIntent,
} from './queue.ts';

const block = '10.0.0.64/26';
const commit = { kind: 'change', change: { kind: 'commit', pool: pool.name, block } } as const;
const request: Message = {
  type: 'request',
  pool: pool.name,
  length: 26,
  needed: true,
  inCounter: 0,
};

function isCommitting(node: TestNode): boolean {
  return isChangePending(node.turn().state, 'commit');
}

describe('a write counts as in progress', () => {
  it('while it is queued', () => {
    const node = bootedNode();
    expect(isCommitting(node)).toBe(false);
    queueIntent(node.turn(), commit);
    expect(isCommitting(node)).toBe(true);
  });

  it('until it is stored on disk', () => {
    const node = bootedNode();
    node.isDiskSlow = true;
    queueIntent(node.turn(), commit);
    node.advance(1);
    expect([node.queue, isCommitting(node)]).toEqual([[], true]);
    node.store();
    expect(isCommitting(node)).toBe(false);
  });

  it('until the guardians have decided it and it is stored locally', () => {
    const cluster = new TestCluster(['a', 'b', 'c']);
    const node = cluster.node('a');
    node.isDiskSlow = true;
    cluster.down('b', 'c');
    queueIntent(node.turn(), commit);
    cluster.apply('a', { type: 'tick' });
    expect([node.queue, isCommitting(node)]).toEqual([[], true]);
    cluster.up('b');
    cluster.up('c');
    cluster.advance(30_000);
    expect(node.holdings).toContain(`${block} committed`);
    expect(isCommitting(node)).toBe(true);
    node.store();
    expect(isCommitting(node)).toBe(false);
  });
});

it('a grant is outstanding from the request on until it is acknowledged', () => {
  const node = bootedNode();
  const is = (to = 'b'): boolean => hasOutstandingGrant(node.turn().state, to, pool.name);
  expect(is()).toBe(false);
  node.isDiskSlow = true;
  node.receive('b', request);
  expect([is(), is('c')]).toEqual([true, false]);
  node.store();
  expect(is()).toBe(true);
  node.receive('b', { type: 'ack', counter: 1 });
  node.store();
  expect(is()).toBe(false);
});

it('an acknowledgement of a later grant covers the earlier ones', () => {
  const node = bootedNode();
  const change = { kind: 'acknowledged', to: 'b', counter: 2 } as const;
  queueIntent(node.turn(), { kind: 'change', change });
  const covers = [1, 2, 3].map((counter) =>
    isAcknowledgementPending(node.turn().state, 'b', counter),
  );
  expect(covers).toEqual([true, true, false]);
});

it('isPublishingRecord and isAcceptancePending match only the record that is queued', () => {
  const node = bootedNode({ member: 'b' });
  const [one, other] = [grantRecord('10.0.1.0/26', 'b'), grantRecord('10.0.2.0/26', 'b')];
  const { state } = node.turn();
  queueIntent(node.turn(), { kind: 'publish', entries: [one] });
  expect([one, other].map((record) => isPublishingRecord(state, record))).toEqual([true, false]);
  const change = { kind: 'accept', from: 'a', counter: 1, record: one } as const;
  queueIntent(node.turn(), { kind: 'change', change });
  expect([one, other].map((record) => isAcceptancePending(state, record, 'a'))).toEqual([
    true,
    false,
  ]);
  expect(isAcceptancePending(state, one, 'c')).toBe(false);
});
