import { expect, it } from 'vitest';
import type { Change } from '../../estate/index.ts';
import { grantRecord, pool } from '../reducer/testEntries.ts';
import { bootedNode, TestNode } from '../reducer/testNode.ts';
import { describeEffects } from '../reducer/testTexts.ts';
import { queueIntent } from '../writes/index.ts';
import { actOnStoredChange, createStoredProof } from './commit.ts';

const at = { pool: pool.name, block: '10.0.0.64/26' } as const;
const record = grantRecord('10.0.1.0/26', 'b');

/** Returns the node's effects once this change is stored. */
function after(node: TestNode, change?: Change): readonly string[] {
  const turn = node.turn();
  const intent = { kind: 'publish', entries: [] } as const;
  actOnStoredChange(
    turn,
    createStoredProof(),
    change === undefined ? { intent } : { intent, change },
    undefined,
  );
  return describeEffects(turn.effects);
}

it.each<[string, Change | undefined, readonly string[]]>([
  ['a commit opens the block', { kind: 'commit', ...at }, ['publishBlock 10.0.0.64/26']],
  [
    'a commit of a block that the register no longer holds does nothing',
    { kind: 'commit', pool: pool.name, block: '10.9.0.0/26' },
    [],
  ],
  ['release: nothing', { kind: 'release', ...at }, []],
  [
    'a grant is sent',
    { kind: 'grant', to: 'b', counter: 1, record },
    ['b: grant 1 of 10.0.1.0/26'],
  ],
  [
    'an accepted grant is acknowledged',
    { kind: 'accept', from: 'c', counter: 4, record },
    ['c: ack 4'],
  ],
  ['acknowledged: nothing', { kind: 'acknowledged', to: 'b', counter: 1 }, []],
  ['a write that leaves the estate unchanged does nothing', undefined, []],
])('the effect of a stored change: %s', (_what, change, expected) => {
  expect(after(bootedNode(), change)).toEqual(expected);
});

it('a node opens all committed blocks once its boot nonce is stored', () => {
  const node = new TestNode({ past: { holdings: [{ ...holding, use: 'committed' }] } });
  expect(after(node, { kind: 'boot', bootNonce: 'n' })).toEqual(['publishBlock 10.0.1.0/26']);
  expect(node.isBooted).toBe(true);
});

const holding = { pool: pool.name, prefix: '10.0.1.0/26', version: 2, record: '0' } as const;

const rested = { kind: 'rested', pool: pool.name, prefix: holding.prefix } as const;
const commit = { kind: 'commit', pool: pool.name, block: holding.prefix } as const;

it('the end of a hold-down does not open a block whose commit is not stored yet', () => {
  const node = new TestNode({ past: { holdings: [{ ...holding, use: 'committed' }] } });
  queueIntent(node.turn(), { kind: 'change', change: commit });
  expect(after(node, rested)).toEqual([]);
  expect(after(node, commit)).toEqual(['publishBlock 10.0.1.0/26']);
});

it('a block opens only once if its hold-down ends and it is committed in the same write', () => {
  const node = new TestNode({ past: { holdings: [{ ...holding, use: 'committed' }] } });
  expect([...after(node, rested), ...after(node, commit)]).toEqual(['publishBlock 10.0.1.0/26']);
});
