/**
 * The order in which an ADD searches for a free address. It starts after the cursor (the last allocated address), wraps
 * around in that block, and tries other blocks only when that one is full. The results are only candidates: the claim's
 * rename decides.
 */
import { contains, sizeOf } from '../../address/index.ts';
import type { Address, Prefix } from '../../address/types.ts';
import { blockOf, candidates, searchOrder } from '../../book/index.ts';
import {
  addressName,
  areaPath,
  blockPath,
  cursorPath,
  parseAddressName,
  parseBlockName,
  type RunPlace,
} from '../layout/paths.ts';
import type { OpenPool } from '../layout/poolFile.ts';
import { maxCandidates } from '../layout/record.ts';
import { isFull, type SearchArea } from '../layout/usage.ts';
import type { FileErrorCode, Files } from '../types.ts';

/** How many addresses after the cursor are tried without listing the block. They are usually free. */
const fastPathCandidates = 8;
/**
 * How many times a search restarts at the last allocated address, which concurrent ADDs keep advancing, before it lists
 * blocks.
 */
const maxFastPathTries = 3;
/**
 * An ADD tries the blocks that begin within this many addresses of the cursor's block before it lists all blocks.
 * Listing can be slow, because a node may have thousands of small blocks.
 */
const lookaheadAddresses = 32n;

/** Some addresses of one block, in the order in which to try them. */
export interface CandidateBatch {
  readonly block: Prefix;
  readonly candidates: readonly Address[];
}

/** Yields batches of candidates lazily. Returns an errno if the blocks cannot be listed. */
export function* searchCandidateBatches(
  area: SearchArea,
): Generator<CandidateBatch, FileErrorCode | undefined> {
  const { files, place, pool } = area;
  let cursor = readCursor(files, place, pool);
  for (let tries = 0; cursor && tries < maxFastPathTries; tries++) {
    const block = blockOf(pool, cursor);
    const usedCount = usedCountUnlessFull(area, block);
    // Try addresses without listing the block only if the link count shows that the block has room. Otherwise too many
    // tries would fail.
    if (typeof usedCount === 'number') yield fastPathBatch(area, block, cursor);
    // Read the cursor again: in a burst, other ADDs advance it while this one waits for the CPU.
    const latest = readCursor(files, place, pool);
    if (!latest || latest.value === cursor.value) break;
    cursor = latest;
  }
  const cursorBlock = cursor && blockOf(pool, cursor);
  for (let offset = 0n; cursorBlock && offset < lookaheadAddresses; offset += sizeOf(cursorBlock))
    yield* searchBlock(area, { ...cursorBlock, value: cursorBlock.value + offset }, cursor);
  const names = files.readdir(areaPath(place, pool.name, 'blocks'));
  if (typeof names === 'string') return names;
  const blocks = names.map(parseBlockName).filter((block) => block !== undefined);
  for (const block of searchOrder(blocks, cursor)) yield* searchBlock(area, block);
  return undefined;
}

/**
 * The number of allocated addresses in an open block, or `unknown` if the file system does not count subdirectories.
 * Undefined if the block is full or not open.
 */
function usedCountUnlessFull(area: SearchArea, block: Prefix): number | 'unknown' | undefined {
  const { files, place, pool } = area;
  if (!contains(pool.prefix, block)) return undefined;
  const stat = files.lstat(blockPath(place, pool.name, 'blocks', block));
  // Accept only a directory, because a symbolic link could lead out of the run directory.
  if (typeof stat === 'string' || stat.kind !== 'directory') return undefined;
  if (stat.nlink < 2) return 'unknown';
  return isFull(area, block, stat.nlink - 2) ? undefined : stat.nlink - 2;
}

function fastPathBatch(
  { pool, excluded }: SearchArea,
  block: Prefix,
  cursor?: Address,
): CandidateBatch {
  const firstCandidates: Address[] = [];
  for (const address of candidates(pool, block, excluded, cursor))
    if (firstCandidates.push(address) === fastPathCandidates) break;
  return { block, candidates: firstCandidates };
}

/**
 * Yields the block's free addresses in batches, from a listing of its directory. The first batch of an empty block
 * needs no listing.
 */
function* searchBlock(
  area: SearchArea,
  block: Prefix,
  cursor?: Address,
): Generator<CandidateBatch, void> {
  const { files, place, pool, excluded } = area;
  const count = usedCountUnlessFull(area, block);
  if (count === undefined) return;
  if (count === 0 && !cursor) yield fastPathBatch(area, block);
  const names = files.readdir(blockPath(place, pool.name, 'blocks', block));
  if (typeof names === 'string') return;
  const taken = new Set(names);
  let batch: Address[] = [];
  for (const address of candidates(pool, block, excluded, cursor)) {
    if (!taken.has(addressName(address))) batch.push(address);
    if (batch.length < maxCandidates) continue;
    yield { block, candidates: batch };
    batch = [];
  }
  if (batch.length > 0) yield { block, candidates: batch };
}

/** The address at which the last search ended. Undefined if the cursor link is missing or invalid. */
function readCursor(files: Files, place: RunPlace, pool: OpenPool): Address | undefined {
  const read = files.readlink(cursorPath(place, pool.name));
  const address = typeof read === 'string' ? undefined : parseAddressName(read.target);
  return address !== undefined && contains(pool.prefix, address) ? address : undefined;
}

/**
 * Stores where the next search starts, in a symlink that is replaced by rename. Best effort: if a killed caller left
 * the temporary link behind, removes it and skips this update.
 */
export function writeCursor(files: Files, place: RunPlace, pool: string, address: Address): void {
  const path = cursorPath(place, pool);
  const tempPath = `${path}.new`;
  if (files.symlink(addressName(address), tempPath) === undefined) files.rename(tempPath, path);
  else files.unlink(tempPath);
}
