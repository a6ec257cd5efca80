// Owners coalesce their space, so the view does not fragment while nodes die and are forgotten.
import * as testing from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { countPieces, Turnover } from '../../bench/churn/turnover.ts';
import { fragmentSituations } from './mutants/fragments.ts';

/** Pieces per prefix after 16 replacements, once the last hold-down has ended. */
function ratioAt(level: number): number {
  const turnover = new Turnover({ nodes: 8, perDay: 8, cluster: { featureLevels: [level] } });
  for (let day = 0; day < 2; day += 1) turnover.passDay();
  turnover.endHoldDowns();
  const { pieces, prefixes } = countPieces(turnover.replica);
  return pieces / prefixes;
}

it('only with coalescing does the ownership view stay within two pieces per prefix as nodes are replaced', () => {
  expect(ratioAt(1)).toBeLessThanOrEqual(2);
  expect(ratioAt(0)).toBeGreaterThan(2);
});

it.each(Object.entries(fragmentSituations))('coalescing keeps the invariants: %s', (_, play) => {
  expect(play(testing)).toBe(undefined);
});
