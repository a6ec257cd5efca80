import { expect, test } from 'vitest';
import type { Pool } from '../../pool/types.ts';
import { pool } from '../reducer/testEntries.ts';
import type { Turn } from '../state/index.ts';
import { lengthWithinQuota } from './donor.ts';

/** The prefix length that `b` may get if it owns `owned` of the 65,536 addresses and requests half of the pool. */
function pieceFor(owned: number, own: Partial<Pool> = {}, quota = 0.9): number | undefined {
  const view = { shares: () => new Map([['b', BigInt(owned)]]) };
  const turn = { state: { tuning: { quota } }, env: { replica: { view } } };
  return lengthWithinQuota(turn as unknown as Turn, 'b', { ...pool, ...own }, 17);
}

test.each([
  [0, 17],
  [32_768, 18],
  [49_152, 19],
  [58_950, 26],
  [58_983, undefined],
  [65_536, undefined],
])(
  'the quota limits a requester that owns %i addresses of a /16 to prefix length %s',
  (owned, length) => {
    expect(pieceFor(owned)).toBe(length);
  },
);

test("the pool's quota takes precedence over the agent's", () => {
  expect(pieceFor(32_768, { quota: 50 })).toBeUndefined();
  expect(pieceFor(65_536, { quota: 100 })).toBe(17);
  expect(pieceFor(32_768, {}, 0.5)).toBeUndefined();
});
