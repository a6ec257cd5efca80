/** Whether a block has a free address, cheap enough to ask for every block on every search. */
import { sizeNumber } from '../address/index.ts';
import type { Prefix } from '../address/types.ts';
import { isRestricted } from '../book/candidates.ts';
import { candidates, excludedNear, usableCount } from '../book/index.ts';
import { addressName, blockPath, type RunPlace } from './layout.ts';
import type { OpenPool } from './poolFile.ts';
import type { Files } from './types.ts';

/** What a search looks through. */
export interface SearchArea {
  readonly files: Files;
  readonly place: RunPlace;
  readonly pool: OpenPool;
  /** Addresses that this network must not give. */
  readonly excluded: readonly Prefix[];
}

/** Blocks where every block looks alike: with the same number of reserved addresses. */
const alike = new WeakMap<OpenPool, number>();

/** The same as the book's `usableCount`. */
function capacityOf(pool: OpenPool, block: Prefix, excluded: readonly Prefix[]): number {
  if (
    pool.subnet === 'pool' ||
    isRestricted(pool) ||
    excludedNear(pool, block, excluded).length > 0
  )
    return usableCount(pool, block, excluded);
  const known = alike.get(pool) ?? usableCount(pool, block);
  alike.set(pool, known);
  return known;
}

/** Network, gateway, broadcast, and where a router may be: no block has more that pods may not have, unless some are excluded. */
const mostReserved = 4;

/** What the number of taken addresses tells of a block. */
export function fullnessBy(
  taken: number,
  block: Prefix,
  { pool, excluded }: Pick<SearchArea, 'pool' | 'excluded'>,
): 'free' | 'full' | 'unsure' {
  const size = sizeNumber(block);
  const isWhole = excluded.length === 0 && pool.excluded === undefined && !isRestricted(pool);
  if (isWhole && taken < size - mostReserved) return 'free';
  const capacity = capacityOf(pool, block, excluded);
  if (taken < capacity) return 'free';
  const isPlain = capacity === size || (isWhole && pool.subnet === 'block');
  return capacity === 0 || isPlain ? 'full' : 'unsure';
}

/**
 * True when no address of an open block is left to pods. Where some are kept from them the number of those that are taken does not
 * tell: another network may have what this one excludes, or a container what the pool excludes since yesterday.
 */
export function isFull(area: SearchArea, block: Prefix, taken: number): boolean {
  const fullness = fullnessBy(taken, block, area);
  if (fullness !== 'unsure') return fullness === 'full';
  const { files, place, pool, excluded } = area;
  const names = files.readdir(blockPath(place, pool.name, 'blocks', block));
  if (typeof names === 'string') return false;
  const there = new Set(names);
  for (const address of candidates(pool, block, excluded))
    if (!there.has(addressName(address))) return false;
  return true;
}
