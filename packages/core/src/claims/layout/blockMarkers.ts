/**
 * Block markers: one symlink per block, created before the block's directory and removed after it. The marker
 * distinguishes an empty block from one whose entries were deleted.
 *
 * A cleanup job that deletes all links, or all old ones, also deletes the marker: it is a link like the entries, and at
 * least as old. A block without its marker may look empty while containers use it, so it is neither allocated from nor
 * granted.
 *
 * Check markers with `lstat` only. Reading one would update its access time, and a cleanup by age could then spare it.
 */
import { formatPrefix } from '../../address/index.ts';
import type { Prefix } from '../../address/types.ts';
import type { FileError, FileErrorCode, Files } from '../types.ts';
import { ignoreExists, namesIn } from './access.ts';
import { blockAreas, isAbsent } from './entry.ts';
import {
  areaPath,
  blockPath,
  markerPath,
  markersPath,
  parseBlockName,
  type RunPlace,
} from './paths.ts';

/** Creates a block's marker, unless it exists. Call it before creating the block's directory. */
export function markBlock(files: Files, place: RunPlace, pool: string, block: Prefix): FileError {
  return ignoreExists(files.symlink('published', markerPath(place, pool, block)));
}

/** Removes the marker of a withdrawn block. `ENOENT` means that another process deleted it. */
export function unmarkBlock(files: Files, place: RunPlace, pool: string, block: Prefix): FileError {
  return files.unlink(markerPath(place, pool, block));
}

/** True if the block has its marker, which shows that no cleanup job has deleted its claims. */
export function isMarked(files: Files, place: RunPlace, pool: string, block: Prefix): boolean {
  const stat = files.lstat(markerPath(place, pool, block));
  return typeof stat !== 'string' && stat.kind === 'symlink';
}

/** The names of all blocks of a pool that have their marker. */
export function markedBlocks(
  files: Files,
  place: RunPlace,
  pool: string,
): ReadonlySet<string> | FileErrorCode {
  const names = files.readdir(markersPath(place, pool));
  if (typeof names !== 'string') return new Set(names);
  return isAbsent(names) ? new Set() : names;
}

/** The pool's blocks that have lost their marker, for messages. Directories that cannot be read contribute none. */
export function unmarkedBlocks(files: Files, place: RunPlace, pool: string): readonly Prefix[] {
  const names = blockAreas.flatMap((area) => namesIn(files, areaPath(place, pool, area)));
  // Read the markers after the blocks: a marker is created first, so a new block cannot appear to lack one.
  const marked = markedBlocks(files, place, pool);
  if (typeof marked === 'string') return [];
  return names.filter((name) => !marked.has(name)).flatMap((name) => parseBlockName(name) ?? []);
}

/** The message for a block that has lost its marker. */
export function unmarkedText(block: Prefix): string {
  const text =
    'links were removed from the run directory, so it is unknown which addresses of block';
  return `${text} ${formatPrefix(block)} are in use`;
}

/** Tells whether a block is open, closed (`draining`) or absent from the run directory. */
export function blockState(
  files: Files,
  place: RunPlace,
  pool: string,
  block: Prefix,
): 'open' | 'draining' | 'absent' | { readonly error: FileErrorCode } {
  for (const area of blockAreas) {
    const stat = files.lstat(blockPath(place, pool, area, block));
    if (typeof stat !== 'string') return area === 'blocks' ? 'open' : 'draining';
    if (!isAbsent(stat)) return { error: stat };
  }
  return 'absent';
}
