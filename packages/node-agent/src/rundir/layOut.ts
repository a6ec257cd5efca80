/**
 * What plugins expect of the run directory beside blocks: the root and each pool's directories and file.
 * It may be laid out again when somebody wiped it; blocks never come back that way.
 */

import { isDeepStrictEqual } from 'node:util';
import { ok, type Result, refuse } from '@hedgerow/core';
import {
  attachmentsPath,
  type FileError,
  type Files,
  listPools,
  maxPoolFileBytes,
  openPlace,
  parsePoolFile,
  poolFilePath,
  publishPool,
  type RunPlace,
  wantedPath,
} from '@hedgerow/core/claims';
import { type FoundWish, ticketsPath } from '@hedgerow/core/internal/noSpace';
import type { Pool } from '@hedgerow/core/pool';
import type { BlockContext } from './blocks.ts';
import { prepareRoot } from './prepareRoot.ts';
import { type WantedWatch, watchWanted } from './wantedWatch.ts';

/** Where, and for which pools. */
export interface Layout {
  readonly files: Files;
  readonly root: string;
  readonly place: RunPlace;
  readonly pools: readonly Pool[];
  /** How long a freed address is not given again. */
  readonly restMs: number;
}

/** Makes all that is missing. Safe to repeat. Refusals: `run-directory`, also for one of another version. */
export function layOut({ files, root, place, pools, restMs }: Layout): Result<true> {
  const prepared = prepareRoot(files, root);
  if (!prepared.ok) return prepared;
  const other = otherLayout(files, place);
  if (other !== undefined) return refuse('run-directory', other);
  let error = openPlace(files, place);
  // Plugins poll if this fails.
  files.mkdir(ticketsPath(place));
  for (const pool of pools) error ??= publishPool(files, place, pool, restMs);
  error ??= closePools(files, place, pools);
  if (error === undefined) return ok(true);
  return refuse('run-directory', `Cannot write to the run directory ${root}: ${error}.`);
}

/**
 * Pools that this cluster does not have: another member on this machine had them. Without their file plugins find no such
 * pool; containers keep what they have there, and can be deleted.
 */
function closePools(files: Files, place: RunPlace, pools: readonly Pool[]): FileError {
  const there = listPools(files, place);
  if (typeof there === 'string') return there;
  const ours = new Set(pools.map(({ name }) => name));
  for (const pool of there.filter((name) => !ours.has(name))) {
    const error = files.unlink(poolFilePath(place, pool));
    if (error !== undefined && error !== 'ENOENT') return error;
  }
  return undefined;
}

/** Another version gave addresses on this boot, and kept them in another way. Directories of other boots say nothing. */
function otherLayout(files: Files, place: RunPlace): string | undefined {
  const pools = listPools(files, place);
  for (const pool of typeof pools === 'string' ? [] : pools) {
    const read = files.readText(poolFilePath(place, pool), maxPoolFileBytes);
    const parsed = typeof read === 'string' ? undefined : parsePoolFile(read.text);
    if (parsed?.ok !== false || parsed.error.code !== 'other-layout') continue;
    const meaning = 'containers started since boot have addresses that this version would not see';
    const advice =
      'Stop all containers of this node and reboot it, or run that version again. For layout 1, `hedgerow import 623671a` on the old state directory keeps the containers.';
    return `In the run directory ${place.boot}, ${parsed.error.message}; ${meaning}. ${advice}`;
  }
  return undefined;
}

/** False when something of it is gone. */
function isLaidOut({ files, place, pools }: Layout): boolean {
  const paths = pools.map((pool) => poolFilePath(place, pool.name));
  return [wantedPath(place), ticketsPath(place), attachmentsPath(place), ...paths].every(
    (path) => files.lstat(path) !== 'ENOENT',
  );
}

/** The watch over wishes, and what may change of pools. */
interface LaidOut extends WantedWatch {
  /** See `RunDirectory.setPools`. */
  setPools(pools: readonly Pool[]): boolean;
}

/**
 * Keeps what plugins expect of the run directory there, and true: pools as they are now, and a place for their wishes. Who wipes the
 * directory takes more than blocks: the rest comes back, for plugins to read what is wrong. What could not be written is tried again at
 * each look. /
 */
export function keepLaidOut(
  first: Layout,
  { poolRests }: BlockContext,
  waiters: { look(wishes: readonly FoundWish[]): void; wakeAll(): void },
  onNames?: () => void,
): LaidOut {
  let layout = first;
  let isWritten = true;
  const noteRests = (): void => {
    for (const { name, restMs = layout.restMs } of layout.pools) poolRests.set(name, restMs);
  };
  const start = (): WantedWatch =>
    watchWanted(layout.files, layout.place, (wishes) => waiters.look(wishes), onNames);
  noteRests();
  let watch = start();
  return {
    look() {
      if (!isWritten) isWritten = layOut(layout).ok;
      if (isLaidOut(layout)) return watch.look();
      if (!layOut(layout).ok) return;
      watch.stop();
      watch = start();
    },
    setPools(pools) {
      if (isDeepStrictEqual(pools, layout.pools) && isWritten) return true;
      layout = { ...layout, pools };
      noteRests();
      isWritten = layOut(layout).ok;
      waiters.wakeAll();
      return isWritten;
    },
    stop: () => watch.stop(),
  };
}
