/** How full the published blocks are. Cheap: one `lstat` a block where directories count their links, and one look at the marks. */

import { sizeNumber } from '../../address/index.ts';
import type { Prefix } from '../../address/types.ts';
import { isRestricted } from '../../book/candidates.ts';
import { candidates, excludedNear, usableCount } from '../../book/index.ts';
import type { FileErrorCode, Files } from '../types.ts';
import { areas } from './entry.ts';
import { markedBlocks } from './marks.ts';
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
  /** Taken addresses. */
  readonly used: number;
  /** False: entries may have been removed, so that more addresses are in use than are taken. See `marks.ts`. */
  readonly isMarked: boolean;
}

/** All blocks of a pool, open and draining, or `only` that one. */
export function blockUsage(
  files: Files,
  place: RunPlace,
  pool: string,
  only?: Prefix,
): readonly PublishedBlock[] | FileErrorCode {
  const found = new Map<string, Omit<PublishedBlock, 'isMarked'>>();
  for (const area of areas) {
    const names = only ? [blockName(only)] : files.readdir(areaPath(place, pool, area));
    if (typeof names === 'string') return names;
    for (const name of names) {
      const block = parseBlockName(name);
      const used = block && usedIn(files, `${areaPath(place, pool, area)}/${name}`);
      // A block that moved while we looked is seen in its later place.
      if (block !== undefined && used !== undefined) found.set(name, { block, area, used });
    }
  }
  // After the blocks: one that comes into place meanwhile has had its mark before.
  const marked = markedBlocks(files, place, pool);
  if (typeof marked === 'string') return marked;
  return [...found].map(([name, block]) => ({ ...block, isMarked: marked.has(name) }));
}

/** Taken addresses of a block's directory, or undefined when it is not there (any more). */
function usedIn(files: Files, path: string): number | undefined {
  const stat = files.lstat(path);
  if (typeof stat === 'string') return undefined;
  if (stat.nlink >= 2) return stat.nlink - 2;
  const names = files.readdir(path);
  return typeof names === 'string' ? undefined : names.length;
}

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

/** What the number of taken addresses tells of a block. Cheap enough for every block on every search. */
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
