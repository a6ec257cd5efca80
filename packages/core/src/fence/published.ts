/**
 * The fence as plugins get it: appended to `exclude` in `pool.json`, which every released plugin obeys.
 *
 * Guarantee: the file covers the whole fence, also outside this node's blocks. An ADD reads the file before it looks
 * for blocks, so it may find a block that was opened after the file was written.
 */
import {
  covers,
  formatPrefix,
  mergePrefixes,
  overlaps,
  type Prefix,
  prefixOf,
} from '../address/index.ts';
import { coarsenPrefixes } from '../address/sets.ts';
import { formatPoolFile, maxPoolFileBytes } from '../claims/layout/poolFile.ts';
import type { Pool } from '../pool/types.ts';
import { subtractPrefixes } from './fence.ts';

/** A pool for `pool.json`. */
export interface FencedPool extends Pool {
  /** How many prefixes at the end of `exclude` belong to the fence. */
  readonly fenced?: number;
}

/**
 * The most fenced prefixes that `pool.json` lists exactly, because a plugin parses all of them at each ADD. Beyond
 * that, those outside this node's blocks are merged into larger ones.
 */
const maxExactPrefixes = 128;

/** The bytes that stay free in `pool.json` for the keys that the fence adds, and for a longer cooldown. */
const poolFileMarginBytes = 64;

/** The parts of these prefixes that lie in the pool. */
export function clipToPool(pool: Prefix, prefixes: readonly Prefix[]): readonly Prefix[] {
  const inside = prefixes.filter((each) => overlaps(each, pool));
  return inside.some((each) => covers(each, pool)) ? [pool] : inside;
}

/**
 * Appends the fenced prefixes to the pool's exclusions. Returns the same pool if nothing is fenced. A long list is
 * merged into wider prefixes. Within `blocks`, this node's open blocks, that happens only if `pool.json` lacks room.
 */
export function withFence(
  pool: Pool,
  fenced: readonly Prefix[],
  blocks: readonly Prefix[],
): FencedPool {
  const fittedPrefixes = fitIntoPoolFile(pool, fenced, blocks);
  if (fittedPrefixes.length === 0) return pool;
  const exclude = [...(pool.exclude ?? []), ...fittedPrefixes.map(formatPrefix)];
  return { ...pool, exclude, fenced: fittedPrefixes.length };
}

/** Returns prefixes that cover the pool's part of `prefixes`, and fit into the room that is left in `pool.json`. */
export function fitIntoPoolFile(
  pool: Pool,
  prefixes: readonly Prefix[],
  blocks: readonly Prefix[],
): readonly Prefix[] {
  const exactPrefixes = clipToPool(prefixOf(pool.prefix), prefixes);
  if (exactPrefixes.length === 0) return [];
  const freeBytes = maxPoolFileBytes - formatPoolFile(pool, 0).length - poolFileMarginBytes;
  const fits = (list: readonly Prefix[]): boolean =>
    list.reduce((bytes, each) => bytes + formatPrefix(each).length + 3, 0) <= freeBytes;
  return coarsenPrefixes(
    prefixOf(pool.prefix),
    exactPrefixes.length > maxExactPrefixes
      ? coarsenOutsideBlocks(pool, exactPrefixes, blocks)
      : exactPrefixes,
    fits,
  );
}

function coarsenOutsideBlocks(
  pool: Pool,
  fenced: readonly Prefix[],
  blocks: readonly Prefix[],
): readonly Prefix[] {
  const fencedInsideBlocks = fenced.filter((each) => blocks.some((block) => overlaps(block, each)));
  const coarsened = coarsenPrefixes(
    prefixOf(pool.prefix),
    fenced,
    ({ length }) => length <= maxExactPrefixes,
  );
  return mergePrefixes([...fencedInsideBlocks, ...subtractPrefixes(coarsened, blocks)]);
}
