/**
 * Notices wishes for space within a millisecond or so by inotify. Where there is no watch to be had (limits,
 * odd file systems) looking ten times a second replaces it.
 */
import { type FSWatcher, watch } from 'node:fs';
import {
  clearWanted,
  type Files,
  type RunPlace,
  readWanted,
  type SpaceWish,
  wantedPath,
} from '@hedgerow/core/claims';
import { namesChangedPath } from '@hedgerow/core/internal/nameFiles';

/** A running watch. */
export interface WantedWatch {
  /** Looks now, whatever the watch said. */
  look(): void;
  stop(): void;
}

const fallbackMs = 100;

/** Calls `onWanted` once for each wish it finds, after it took the wish away, and `onNames` after the ADD of a name. */
export function watchWanted(
  files: Files,
  place: RunPlace,
  onWanted: (wish: SpaceWish) => void,
  onNames?: () => void,
): WantedWatch {
  let watcher: FSWatcher | undefined;
  let timer: NodeJS.Timeout | undefined;

  function look(): void {
    if (files.rmdir(namesChangedPath(place)) === undefined) onNames?.();
    const wishes = readWanted(files, place);
    if (typeof wishes === 'string') return;
    for (const { name, ...wish } of wishes) {
      // Taken away first, so that a wish that comes meanwhile is seen as a new one.
      clearWanted(files, place, name);
      onWanted(wish);
    }
  }
  function fallBack(): void {
    watcher?.close();
    watcher = undefined;
    timer ??= setInterval(look, fallbackMs).unref();
  }
  try {
    watcher = watch(wantedPath(place), look).unref();
    watcher.on('error', fallBack);
  } catch {
    fallBack();
  }
  look();
  return {
    look,
    stop() {
      watcher?.close();
      clearInterval(timer);
    },
  };
}
