/** Counts the ranges of a pool from one peer's list, without asking any other peer. */
import { prefixOf, subtract } from '../address/index.ts';
import { departedPins } from '../cluster/blocks/index.ts';
import { unchoosableBlocks } from '../cluster/supply/index.ts';
import type { Pool } from '../pool/types.ts';
import type { RangeKeeper } from './keeper.ts';
import { listRanges } from './list.ts';

/** How full a pool is, in ranges. */
export interface RangeCounts {
  /** The ranges that members have, or that removed peers keep unused. */
  readonly used: number;
  /** The ranges that peers can still get without naming them. Beyond 2^53, the count is approximate. */
  readonly free: number;
}

/** Counts the used and the free ranges of a pool. */
export function countRanges(keeper: RangeKeeper, pool: Pool): RangeCounts {
  const { state, env } = keeper.ports;
  const taken = [...listRanges(keeper), ...departedPins(env).flatMap(({ blocks }) => blocks)];
  const used = new Set(taken.filter((each) => each.pool === pool.name).map(({ prefix }) => prefix));
  const unavailable = [...used, ...unchoosableBlocks(state, pool)].map(prefixOf);
  const free = subtract(prefixOf(pool.prefix), unavailable)
    .filter(({ length }) => length <= pool.blockLength)
    .reduce((sum, { length }) => sum + 2 ** (pool.blockLength - length), 0);
  return { used: used.size, free };
}
