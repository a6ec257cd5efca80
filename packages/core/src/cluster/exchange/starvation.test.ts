import { describe, expect, it } from 'vitest';
import type { Message } from '../contract/index.ts';
import { pool, root } from '../reducer/testEntries.ts';
import { bootedNode, type TestNode } from '../reducer/testNode.ts';
import { starvedPrefixLength } from './starvation.ts';

type Request = Extract<Message, { type: 'request' }>;

function request(more: Partial<Request> = {}): Request {
  const { name, blockLength } = pool;
  return { type: 'request', pool: name, length: blockLength, needed: true, inCounter: 0, ...more };
}

const starved = request({ length: starvedPrefixLength });
const blocks = ['10.0.0.0/26', '10.0.0.64/26', '10.0.0.128/26'] as const;

/** A donor with three open blocks and nothing in reserve. The first is in use; the last was empty before the other. */
function donor(): TestNode {
  const before = bootedNode();
  const record = before.estate.holdings[0]?.record ?? '';
  const held = { pool: pool.name, version: root.version, record, use: 'committed' } as const;
  const node = bootedNode({ past: { holdings: blocks.map((prefix) => ({ ...held, prefix })) } });
  node.connect('b');
  const using = (...prefixes: readonly (typeof blocks)[number][]): void => {
    const usages = prefixes.map((prefix) => ({ pool: pool.name, prefix, used: 1 }));
    node.apply({ type: 'usage', blocks: usages });
    node.clock.nowMs += 1_000;
  };
  using(...blocks);
  node.clock.nowMs += 30_000;
  using('10.0.0.0/26', '10.0.0.64/26');
  using('10.0.0.0/26');
  return node;
}

describe('a donor without reserve', () => {
  it('closes its longest-empty block for a node that found no reserve anywhere, and grants it once it is withdrawn', () => {
    const node = donor();
    const closed = ['withdrawBlock 10.0.0.128/26', 'b: refusal no-reserve'];
    expect(node.receive('b', starved)).toEqual(closed);
    node.apply({ type: 'withdrawn', pool: pool.name, prefix: '10.0.0.128/26' });
    // The donor is short of addresses itself, but keeps the block for the requester.
    expect(node.holdings).toContain('10.0.0.128/26 reserve');
    expect(node.receive('b', request())).toEqual(['b: refusal no-reserve']);
    expect(node.receive('b', starved).join()).toContain('b: grant 1 of 10.0.0.128/26');
  });

  it('closes only empty blocks, and none for an ordinary request', () => {
    const node = donor();
    expect(node.receive('b', request())).toEqual(['b: refusal no-reserve']);
    for (const block of ['10.0.0.128/26', '10.0.0.64/26']) {
      expect(node.receive('b', starved)).toContain(`withdrawBlock ${block}`);
    }
    expect(node.receive('b', starved)).toEqual(['b: refusal no-reserve']);
  });

  it('opens spare blocks again once no node has asked for an open block for a while', () => {
    const node = donor();
    node.receive('b', starved);
    node.apply({ type: 'withdrawn', pool: pool.name, prefix: '10.0.0.128/26' });
    node.apply({ type: 'usage', blocks: [{ pool: pool.name, prefix: '10.0.0.0/26', used: 60 }] });
    node.apply({ type: 'withdrawn', pool: pool.name, prefix: '10.0.0.64/26' });
    expect(node.advance(30_000).join()).not.toContain('publishBlock');
    expect(node.advance(60_000).join()).toContain('publishBlock');
  });
});

it('a node with a waiting container asks donors for their empty open blocks after a round in which a donor had no reserve', () => {
  const node = bootedNode({ member: 'new' });
  const dry: Message = {
    type: 'refusal',
    pool: pool.name,
    reason: 'no-reserve',
    message: 'nothing left',
    hint: { left: 0, better: [] },
  };
  node.connect('a');
  // No container waits yet, so the node still requests its fair share.
  node.receive('a', dry);
  expect(node.advance(60_000)).toContain('a: request /17 needed');
  node.receive('a', { ...dry, reason: 'not-ready' });
  expect(node.apply({ type: 'wanted', pool: pool.name })).toEqual(['a: request /17 needed']);
  node.receive('a', dry);
  expect(node.advance(60_000)).toContain(`a: request /${starvedPrefixLength} needed`);
});

it('a node without any block asks donors for their empty open blocks after several unsuccessful rounds', () => {
  const node = bootedNode({ member: 'new' });
  node.connect('a');
  const hint = { left: 0, better: [] };
  const asked: string[] = [];
  for (let rounds = 0; rounds < 8; rounds += 1) {
    const refusal = { reason: 'no-reserve', message: 'nothing left', hint } as const;
    node.receive('a', { type: 'refusal', pool: pool.name, ...refusal });
    asked.push(...node.advance(60_000).filter((each) => each.startsWith('a: request')));
  }
  expect(asked.slice(0, 3)).not.toContain(`a: request /${starvedPrefixLength} needed`);
  expect(asked.at(-1)).toBe(`a: request /${starvedPrefixLength} needed`);
});
