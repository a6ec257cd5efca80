/** Looks up blocks in lists. Every step searches the lists of offline blocks, which have up to 128 entries. */
import { getOrCompute } from '../../memoized.ts';
import type { Piece } from '../contract/index.ts';

/** The pool of each prefix. Lists are immutable, so each is indexed once. */
const indexes = new WeakMap<readonly Piece[], ReadonlyMap<string, string>>();

function indexOf(blocks: readonly Piece[]): ReadonlyMap<string, string> {
  return new Map(blocks.map(({ pool, prefix }) => [prefix, pool]));
}

/** True if there is a list, and it has this block. */
export function listsBlock(blocks: readonly Piece[] | undefined, { pool, prefix }: Piece): boolean {
  return blocks !== undefined && getOrCompute(indexes, blocks, indexOf).get(prefix) === pool;
}
