import { describe, expect, it } from 'vitest';
import { pool } from '../reducer/testEntries.ts';
import { bootedNode } from '../reducer/testNode.ts';
import { describeEffects } from '../reducer/testTexts.ts';
import type { Intent } from '../state/index.ts';
import { type AppliedBatch, applyIntents } from './applyIntents.ts';

const grant: Intent = { kind: 'grant', to: 'b', pool: pool.name, length: 26, minLeft: 0 };

function commit(block: string): Intent {
  return { kind: 'change', change: { kind: 'commit', pool: pool.name, block } };
}

/** Folds the intents on a founder with one open block, and also returns the messages that it sends. */
function folded(
  ...intents: readonly Intent[]
): AppliedBatch & { readonly said: readonly string[] } {
  const turn = bootedNode().turn();
  const result = applyIntents(turn, intents);
  return { ...result, said: describeEffects(turn.effects) };
}

const kinds = ({ changes }: AppliedBatch): readonly string[] => changes.map(({ kind }) => kind);

describe('intents that are combined into one write', () => {
  it('apply in order, so a second grant gets the next counter and different space', () => {
    const { estate, changes } = folded(grant, grant);
    const given = changes.flatMap((change) =>
      change.kind === 'grant' ? [`${change.counter}: ${change.record.body.prefix}`] : [],
    );
    expect(given).toEqual(['1: 10.0.0.64/26', '2: 10.0.0.192/26']);
    expect(estate.out).toEqual({ b: 2 });
  });

  it('are dropped when they do not apply, and the others stay', () => {
    const result = folded(commit('10.0.0.0/26'), commit('10.0.0.64/26'));
    expect(result.changes).toEqual([{ kind: 'commit', pool: pool.name, block: '10.0.0.64/26' }]);
    expect(result.applied).toHaveLength(1);
  });

  it('do not grant a block that the same write opens, but other space instead', () => {
    const result = folded(grant, commit('10.0.0.64/26'));
    expect(kinds(result)).toEqual(['grant', 'commit']);
    expect(result.estate.outbox[0]?.record.body.prefix).toBe('10.0.0.192/26');
  });

  it('produce a refusal for a grant if no space can be granted', () => {
    const { applied, said } = folded({ ...grant, minLeft: 1_023 });
    expect([applied, said]).toEqual([[], ['b: refusal no-reserve']]);
  });

  it('grant nothing to a member that the same write bars', () => {
    const result = folded(grant, { kind: 'change', change: { kind: 'shut', member: 'b' } });
    expect([kinds(result), result.said]).toEqual([['shut'], ['b: refusal no-reserve']]);
  });

  it('count as applied without changing the estate if they only publish entries', () => {
    const result = folded({ kind: 'publish', entries: [] }, grant);
    expect(kinds(result)).toEqual(['grant']);
    expect(result.applied).toHaveLength(2);
  });
});

it('a grant intent that names a prefix grants exactly that prefix', () => {
  const { estate } = folded({ ...grant, prefix: '10.0.128.0/17', length: 17 });
  expect(estate.outbox[0]?.record.body.prefix).toBe('10.0.128.0/17');
});
