/**
 * How the agent adds pools and blocks to the run directory, and withdraws them.
 *
 * To publish a block, it creates the marker and then the directory. To withdraw one, it renames the directory into
 * `draining/`, waits until it is empty and its cooldowns are over, and removes it and then the marker. The `rmdir`
 * fails while an address is allocated.
 *
 * The caller persists its intent around each step: a block that is missing without such an intent counts as wiped.
 */
import { contains, prefixOf } from '../../address/index.ts';
import type { Prefix } from '../../address/types.ts';
import type { Pool } from '../../pool/types.ts';
import { bindRunningContainers } from '../allocation/stickyNames.ts';
import { ignoreExists, namesIn } from '../layout/access.ts';
import { markBlock } from '../layout/blockMarkers.ts';
import { restLeft } from '../layout/cooldown.ts';
import { isAbsent, isNotEmptyError } from '../layout/entry.ts';
import {
  attachmentsPath,
  blockPath,
  parseAddressName,
  poolFilePath,
  poolPath,
  poolsPath,
  type RunPlace,
  stickyPath,
  wantedPath,
} from '../layout/paths.ts';
import { formatPoolFile } from '../layout/poolFile.ts';
import { completeRecords } from '../layout/records.ts';
import type { FileError, FileErrorCode, Files } from '../types.ts';

/**
 * Creates the directories of this boot; the root must exist. Only a new run directory gets the marker that no claim
 * records are missing, so that a restart cannot hide their deletion.
 */
export function openPlace(files: Files, place: RunPlace): FileError {
  const isNew = files.lstat(poolsPath(place)) === 'ENOENT';
  const mkdirError = makeDirectories(files, [
    place.boot,
    attachmentsPath(place),
    wantedPath(place),
  ]);
  const markerError = isNew ? completeRecords(files, place) : undefined;
  if (mkdirError !== undefined || markerError !== undefined) return mkdirError ?? markerError;
  return makeDirectories(files, [poolsPath(place)]);
}

/** Makes a pool's directories and writes its file. Safe to repeat, also with other values. */
export function publishPool(files: Files, place: RunPlace, pool: Pool, restMs: number): FileError {
  const path = poolPath(place, pool.name);
  const parts = ['blocks', 'draining', 'resting', 'marks', 'previous'].map(
    (part) => `${path}/${part}`,
  );
  return (
    makeDirectories(files, [path, ...parts]) ??
    syncStickyDirectory(files, place, pool) ??
    files.writeText(poolFilePath(place, pool.name), formatPoolFile(pool, restMs))
  );
}

/**
 * Creates `kept/` for a sticky pool, and removes it otherwise. ADDs update its links only while the pool is sticky, so
 * leftover links would be stale if it became sticky again.
 */
function syncStickyDirectory(
  files: Files,
  place: RunPlace,
  { name, prefix, stickyMs }: Pool,
): FileError {
  const path = stickyPath(place, name);
  if (!stickyMs) {
    removeStickyDirectory(files, path);
    return undefined;
  }
  const error = files.mkdir(path);
  // Bind the addresses of running containers to their names. The sweep repeats this for ADDs that are still running.
  if (error === undefined)
    Array.from(bindRunningContainers(files, place, { name, prefix: prefixOf(prefix) }));
  return ignoreExists(error);
}

function removeStickyDirectory(files: Files, path: string): void {
  for (const link of namesIn(files, path)) files.unlink(`${path}/${link}`);
  files.rmdir(path);
}

/** Removes a pool's file, and its sticky names, which a later pool of that name must not have. Safe to repeat. */
export function unpublishPool(files: Files, place: RunPlace, name: string): FileError {
  removeStickyDirectory(files, stickyPath(place, name));
  const error = files.unlink(poolFilePath(place, name));
  return error === 'ENOENT' ? undefined : error;
}

function makeDirectories(files: Files, paths: readonly string[]): FileError {
  for (const path of paths) {
    const error = files.mkdir(path);
    if (error !== undefined && error !== 'EEXIST') return error;
  }
  return undefined;
}

/** Opens a block for new addresses. `EEXIST` when it is open already. */
export function publishBlock(
  files: Files,
  place: RunPlace,
  pool: string,
  block: Prefix,
): FileError {
  const error = markBlock(files, place, pool, block);
  return error ?? files.mkdir(blockPath(place, pool, 'blocks', block));
}

/** Closes a block to new allocations; existing ones stay. Returns `ENOENT` if the block is not open. */
export function drainBlock(files: Files, place: RunPlace, pool: string, block: Prefix): FileError {
  const to = blockPath(place, pool, 'draining', block);
  return files.rename(blockPath(place, pool, 'blocks', block), to);
}

/** Reopens a closed block for new allocations. Returns `ENOENT` if the block is not in `draining/`. */
export function undrainBlock(
  files: Files,
  place: RunPlace,
  pool: string,
  block: Prefix,
): FileError {
  const to = blockPath(place, pool, 'blocks', block);
  return files.rename(blockPath(place, pool, 'draining', block), to);
}

/** The progress of a block that is being closed. */
export type Drained =
  | { readonly kind: 'empty' | 'absent' }
  /** The block still has `taken` allocated addresses. */
  | { readonly kind: 'busy'; readonly taken: number }
  /** The block is empty, but a released address is still in cooldown. */
  | { readonly kind: 'resting'; readonly leftMs: number }
  | { readonly kind: 'failed'; readonly error: FileErrorCode };

/** Checks whether a closing block can be removed. `restMs`: the cooldown. `wallMs`: milliseconds since the epoch. */
export function drainedState(
  files: Files,
  place: RunPlace,
  pool: string,
  block: Prefix,
  restMs: number,
  wallMs: number,
): Drained {
  const names = files.readdir(blockPath(place, pool, 'draining', block));
  if (typeof names === 'string')
    return isAbsent(names) ? { kind: 'absent' } : { kind: 'failed', error: names };
  if (names.length > 0) return { kind: 'busy', taken: names.length };
  let leftMs = 0;
  for (const name of namesIn(files, `${poolPath(place, pool)}/resting`)) {
    const address = parseAddressName(name);
    if (address === undefined || !contains(block, address)) continue;
    leftMs = Math.max(leftMs, restLeft(files, place, { name: pool, restMs }, address, wallMs));
  }
  return leftMs > 0 ? { kind: 'resting', leftMs } : { kind: 'empty' };
}

/**
 * Removes a closed block, which completes its withdrawal. While an address is allocated, returns `ENOTEMPTY` and
 * changes nothing.
 */
export function removeDrained(
  files: Files,
  place: RunPlace,
  pool: string,
  block: Prefix,
): FileError {
  const error = files.rmdir(blockPath(place, pool, 'draining', block));
  return isNotEmptyError(error) ? 'ENOTEMPTY' : error;
}
