/**
 * Creates what plugins need in the run directory apart from blocks: the root, and each pool's directories and file.
 * This can be repeated after a wipe, but never restores blocks.
 */

import { isDeepStrictEqual } from 'node:util';
import { ok, type Result, refuse } from '@hedgerow/core';
import {
  attachmentsPath,
  type FileError,
  type Files,
  type ListedBlockRequest,
  listPools,
  maxPoolFileBytes,
  openPlace,
  parsePoolFile,
  poolFilePath,
  publishPool,
  type RunPlace,
  unpublishPool,
  wakeupTicketsPath,
  wantedPath,
} from '@hedgerow/core/internal/claims';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { BlockContext } from './blocks.ts';
import { prepareRoot } from './prepareRoot.ts';
import { type RequestWatch, watchBlockRequests } from './requestWatch.ts';

/** The location of the run directory, and the pools to create in it. */
export interface Layout {
  readonly files: Files;
  readonly root: string;
  readonly place: RunPlace;
  readonly pools: readonly Pool[];
  /** The cooldown of pools that set none. Milliseconds. */
  readonly restMs: number;
}

/**
 * Creates the missing directories and pool files, and is safe to repeat. Refuses with `run-directory` if that fails, or
 * if an incompatible version has used the directory.
 */
export function createLayout({ files, root, place, pools, restMs }: Layout): Result<true> {
  const prepared = prepareRoot(files, root);
  if (!prepared.ok) return prepared;
  const conflict = findLayoutConflict(files, place);
  if (conflict !== undefined) return refuse('run-directory', conflict);
  let error = openPlace(files, place);
  // Ignore a failure here: without the directory for tickets, plugins poll instead.
  files.mkdir(wakeupTicketsPath(place));
  for (const pool of pools) error ??= publishPool(files, place, pool, restMs);
  error ??= removeStalePoolFiles(files, place, pools);
  if (error === undefined) return ok(true);
  return refuse('run-directory', `Cannot write to the run directory ${root}: ${error}.`);
}

/**
 * Removes the files of pools that were removed, or that an earlier member of this machine had. Plugins then allocate
 * nothing from them, while existing containers keep their addresses and can still be deleted.
 */
function removeStalePoolFiles(files: Files, place: RunPlace, pools: readonly Pool[]): FileError {
  const existing = listPools(files, place);
  if (typeof existing === 'string') return existing;
  const clusterPools = new Set(pools.map(({ name }) => name));
  for (const pool of existing.filter((name) => !clusterPools.has(name))) {
    const error = unpublishPool(files, place, pool);
    if (error !== undefined) return error;
  }
  return undefined;
}

/** The refusal message if a version with an incompatible layout has used the run directory on this boot. */
function findLayoutConflict(files: Files, place: RunPlace): string | undefined {
  const pools = listPools(files, place);
  for (const pool of typeof pools === 'string' ? [] : pools) {
    const read = files.readText(poolFilePath(place, pool), maxPoolFileBytes);
    const parsed = typeof read === 'string' ? undefined : parsePoolFile(read.text);
    if (parsed?.ok !== false || parsed.error.code !== 'other-layout') continue;
    const consequence =
      'containers started since boot have addresses that this version would not see';
    const advice =
      'Stop all containers of this host and reboot it, or run that version again. For layout 1, `hedgerow import 623671a` on the old state directory keeps the containers.';
    return `In the run directory ${place.boot}, ${parsed.error.message}; ${consequence}. ${advice}`;
  }
  return undefined;
}

/** False if a shared directory or a pool's file is missing. */
function isLayoutComplete({ files, place, pools }: Layout): boolean {
  const paths = pools.map((pool) => poolFilePath(place, pool.name));
  return [wantedPath(place), wakeupTicketsPath(place), attachmentsPath(place), ...paths].every(
    (path) => files.lstat(path) !== 'ENOENT',
  );
}

/** Watches the plugins' requests for space, and updates the pool files. */
interface LayoutWatch extends RequestWatch {
  /** Writes the pool files for plugins. Returns false if that fails, and each `check` then tries again. */
  setPools(pools: readonly Pool[]): boolean;
}

/**
 * Keeps the pool files current, and watches the plugins' requests for space. After a wipe, it recreates the directories
 * and pool files, so that plugins can report what is wrong. It never recreates blocks. Each call of `check` retries
 * failed writes.
 */
export function maintainLayout(
  initial: Layout,
  { poolCooldowns }: BlockContext,
  waiters: { check(requests: readonly ListedBlockRequest[]): void; wakeAll(): void },
  onNamesChanged?: () => void,
): LayoutWatch {
  let layout = initial;
  let isWritten = true;
  const updateCooldowns = (): void => {
    for (const { name, restMs = layout.restMs } of layout.pools) poolCooldowns.set(name, restMs);
  };
  const startWatch = (): RequestWatch =>
    watchBlockRequests(
      layout.files,
      layout.place,
      (requests) => waiters.check(requests),
      onNamesChanged,
    );
  updateCooldowns();
  let watch = startWatch();
  return {
    check() {
      if (!isWritten) isWritten = createLayout(layout).ok;
      if (isLayoutComplete(layout)) return watch.check();
      if (!createLayout(layout).ok) return;
      watch.stop();
      watch = startWatch();
    },
    setPools(pools) {
      if (isDeepStrictEqual(pools, layout.pools) && isWritten) return true;
      layout = { ...layout, pools };
      updateCooldowns();
      isWritten = createLayout(layout).ok;
      waiters.wakeAll();
      return isWritten;
    },
    stop: () => watch.stop(),
  };
}
