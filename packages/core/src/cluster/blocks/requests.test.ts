import { expect, it } from 'vitest';
import { pool } from '../reducer/testEntries.ts';
import { bootedNode, type TestNode } from '../reducer/testNode.ts';
import type { Turn } from '../state/index.ts';
import { closeBlock } from './close.ts';
import { closeForHandover, reopenAfterHandover } from './handover.ts';

const at = { pool: pool.name, prefix: '10.0.0.0/26' };

/** The number of the request that `act` sends. */
function requested(node: TestNode, act: (turn: Turn, block: typeof at) => void): number {
  const turn = node.turn();
  act(turn, at);
  return (turn.effects.at(-1) as { request: number }).request;
}

const withdraw = (turn: Turn): void => closeBlock(turn, 'spare', at.pool, at.prefix);

it('a node ignores a stale "withdrawn" reply after it has asked to reopen the block', () => {
  const node = bootedNode();
  const closing = requested(node, closeForHandover);
  const opening = requested(node, reopenAfterHandover);
  for (const request of [0, closing])
    expect(node.apply({ type: 'withdrawn', ...at, request })).toEqual([]);
  node.applyRaw({ type: 'published', ...at, request: opening });
  expect(node.blocks).toEqual([`${at.prefix} open`]);
});

it('a node does not mistake a stale "published" reply for a refused withdrawal', () => {
  const node = bootedNode();
  const request = requested(node, withdraw);
  node.applyRaw({ type: 'published', ...at, request: request - 1 });
  expect(node.blocks).toEqual([`${at.prefix} withdrawing`]);
});

it('a node that checks whether to close a block for a handover still accepts the reply to its earlier request to withdraw that block', () => {
  const node = bootedNode();
  const request = requested(node, withdraw);
  closeForHandover(node.turn(), at, 'vm');
  node.applyRaw({ type: 'published', ...at, request });
  expect(node.blocks).toEqual([`${at.prefix} open`]);
});

it('a node accepts a "withdrawn" reply without a request number', () => {
  const node = bootedNode();
  requested(node, withdraw);
  node.isDiskSlow = true;
  node.applyRaw({ type: 'withdrawn', ...at });
  expect(node.blocks).toEqual([`${at.prefix} withdrawn`]);
});

it('a node raises the alarm for a wiped block whatever request number the report has', () => {
  const node = bootedNode();
  node.applyRaw({ type: 'wiped', ...at, lost: 'block', request: 0 });
  expect(node.alarms).toEqual(['wiped']);
});
