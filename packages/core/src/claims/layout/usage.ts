/**
 * Counts the allocated addresses of blocks. Costs one listing of the markers, and one `lstat` per block on file systems
 * whose link counts include subdirectories.
 */

import { sizeNumber } from '../../address/index.ts';
import type { Prefix } from '../../address/types.ts';
import { isPoolRestricted } from '../../book/candidates.ts';
import { candidates, excludedNear, usableCount } from '../../book/index.ts';
import type { FileErrorCode, Files } from '../types.ts';
import { markedBlocks } from './blockMarkers.ts';
import { blockAreas } from './entry.ts';
import {
  type Area,
  addressName,
  areaPath,
  blockName,
  blockPath,
  parseBlockName,
  type RunPlace,
} from './paths.ts';
import type { OpenPool } from './poolFile.ts';

/** One block of a pool as the run directory shows it. */
export interface PublishedBlock {
  readonly block: Prefix;
  readonly area: Area;
  /** The number of allocated addresses. */
  readonly used: number;
  /** False if the block has lost its marker. Claims may then have been deleted too, so `used` may be too low. */
  readonly isMarked: boolean;
}

/** Counts the allocated addresses in each open or closing block of a pool, or in the block `only` if that is given. */
export function blockUsage(
  files: Files,
  place: RunPlace,
  pool: string,
  only?: Prefix,
): readonly PublishedBlock[] | FileErrorCode {
  const found = new Map<string, Omit<PublishedBlock, 'isMarked'>>();
  for (const area of blockAreas) {
    const names = only ? [blockName(only)] : files.readdir(areaPath(place, pool, area));
    if (typeof names === 'string') return names;
    for (const name of names) {
      const block = parseBlockName(name);
      const used = block && countUsed(files, `${areaPath(place, pool, area)}/${name}`);
      // If a block moves during the scan and is listed twice, its later location wins.
      if (block !== undefined && used !== undefined) found.set(name, { block, area, used });
    }
  }
  // Read the markers after the blocks: a marker is created first, so a new block cannot appear to lack one.
  const marked = markedBlocks(files, place, pool);
  if (typeof marked === 'string') return marked;
  return [...found].map(([name, block]) => ({ ...block, isMarked: marked.has(name) }));
}

/** The number of allocated addresses in a block's directory. Undefined if the directory cannot be read. */
function countUsed(files: Files, path: string): number | undefined {
  const stat = files.lstat(path);
  if (typeof stat === 'string') return undefined;
  if (stat.nlink >= 2) return stat.nlink - 2;
  const names = files.readdir(path);
  return typeof names === 'string' ? undefined : names.length;
}

/** The pool in which an ADD searches for a free address. */
export interface SearchArea {
  readonly files: Files;
  readonly place: RunPlace;
  readonly pool: OpenPool;
  /** Addresses that this network must not allocate. */
  readonly excluded: readonly Prefix[];
}

/** Caches the capacity per block of pools whose blocks all reserve the same number of addresses. */
const capacityCache = new WeakMap<OpenPool, number>();

/** Counts a block's automatically allocated addresses. Caches the count if it is the same for all blocks. */
function capacityOf(pool: OpenPool, block: Prefix, excluded: readonly Prefix[]): number {
  if (
    pool.subnet === 'pool' ||
    isPoolRestricted(pool) ||
    excludedNear(pool, block, excluded).length > 0
  )
    return usableCount(pool, block, excluded);
  const known = capacityCache.get(pool) ?? usableCount(pool, block);
  capacityCache.set(pool, known);
  return known;
}

/** The most reserved addresses in a block, exclusions aside: network, gateway, broadcast and a possible router. */
const maxReservedPerBlock = 4;

/** Estimates from the allocation count alone whether a block is full. Cheap enough for every block in every search. */
export function estimateFullness(
  taken: number,
  block: Prefix,
  { pool, excluded }: Pick<SearchArea, 'pool' | 'excluded'>,
): 'free' | 'full' | 'unsure' {
  const size = sizeNumber(block);
  const isUnrestricted =
    excluded.length === 0 && pool.excluded === undefined && !isPoolRestricted(pool);
  if (isUnrestricted && taken < size - maxReservedPerBlock) return 'free';
  const capacity = capacityOf(pool, block, excluded);
  if (taken < capacity) return 'free';
  const isCountExact = capacity === size || (isUnrestricted && pool.subnet === 'block');
  return capacity === 0 || isCountExact ? 'full' : 'unsure';
}

/**
 * True if an open block has no address left for this network. `taken` is the number of its allocated addresses.
 *
 * If that number is inconclusive, the function lists the block. The number can include excluded addresses, which
 * another network allocated, or which were allocated before the pool excluded them.
 */
export function isFull(area: SearchArea, block: Prefix, taken: number): boolean {
  const fullness = estimateFullness(taken, block, area);
  if (fullness !== 'unsure') return fullness === 'full';
  const { files, place, pool, excluded } = area;
  const names = files.readdir(blockPath(place, pool.name, 'blocks', block));
  if (typeof names === 'string') return false;
  const usedNames = new Set(names);
  for (const address of candidates(pool, block, excluded))
    if (!usedNames.has(addressName(address))) return false;
  return true;
}
