import { expect, it } from 'vitest';
import type { Change } from '../../estate/index.ts';
import { granted, pool } from '../reducer/testEntries.ts';
import { running, TestNode } from '../reducer/testNode.ts';
import { textsOf } from '../reducer/testTexts.ts';
import { intend } from '../writes/index.ts';
import { carryOut, durable } from './commit.ts';

const at = { pool: pool.name, block: '10.0.0.64/26' } as const;
const record = granted('10.0.1.0/26', 'b');

/** What a node does once this change is on its disk. */
function after(node: TestNode, change?: Change): readonly string[] {
  const turn = node.turn();
  const intent = { kind: 'publish', entries: [] } as const;
  carryOut(turn, durable(), change === undefined ? { intent } : { intent, change }, undefined);
  return textsOf(turn.effects);
}

it.each<[string, Change | undefined, readonly string[]]>([
  ['commit: the block is opened', { kind: 'commit', ...at }, ['publishBlock 10.0.0.64/26']],
  [
    'commit of what the register has let go of since: nothing',
    { kind: 'commit', pool: pool.name, block: '10.9.0.0/26' },
    [],
  ],
  ['release: nothing', { kind: 'release', ...at }, []],
  [
    'grant: it is sent',
    { kind: 'grant', to: 'b', counter: 1, record },
    ['b: grant 1 of 10.0.1.0/26'],
  ],
  ['accept: it is acknowledged', { kind: 'accept', from: 'c', counter: 4, record }, ['c: ack 4']],
  ['acknowledged: nothing', { kind: 'acknowledged', to: 'b', counter: 1 }, []],
  ['no change of the estate: nothing', undefined, []],
])('what follows from a stored %s', (_what, change, expected) => {
  expect(after(running(), change)).toEqual(expected);
});

it('what follows from a stored boot: all committed blocks are opened', () => {
  const node = new TestNode({ past: { holdings: [{ ...holding, use: 'committed' }] } });
  expect(after(node, { kind: 'boot', bootNonce: 'n' })).toEqual(['publishBlock 10.0.1.0/26']);
  expect(node.isBooted).toBe(true);
});

const holding = { pool: pool.name, prefix: '10.0.1.0/26', version: 2, record: '0' } as const;

const rested = { kind: 'rested', pool: pool.name, prefix: holding.prefix } as const;
const commit = { kind: 'commit', pool: pool.name, block: holding.prefix } as const;

it('the end of a hold-down leaves the opening to a commit that is not stored yet', () => {
  const node = new TestNode({ past: { holdings: [{ ...holding, use: 'committed' }] } });
  intend(node.turn(), { kind: 'change', change: commit });
  expect(after(node, rested)).toEqual([]);
  expect(after(node, commit)).toEqual(['publishBlock 10.0.1.0/26']);
});

it('the end of a hold-down and a commit in one write open the block once', () => {
  const node = new TestNode({ past: { holdings: [{ ...holding, use: 'committed' }] } });
  expect([...after(node, rested), ...after(node, commit)]).toEqual(['publishBlock 10.0.1.0/26']);
});
