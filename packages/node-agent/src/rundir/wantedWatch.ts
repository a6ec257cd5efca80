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
  wantedPath,
} from '@hedgerow/core/claims';
import { namesChangedPath } from '@hedgerow/core/internal/nameFiles';
import type { FoundWish } from '@hedgerow/core/internal/noSpace';
import { oncePerTurn } from '../support/turns.ts';

/** A running watch. */
export interface WantedWatch {
  /** Looks now, whatever the watch said. */
  look(): void;
  stop(): void;
}

const fallbackMs = 100;

/** Calls `onWanted` with the wishes that it finds, after it took them away, and `onNames` after the ADD of a name. */
export function watchWanted(
  files: Files,
  place: RunPlace,
  onWanted: (wishes: readonly FoundWish[]) => void,
  onNames?: () => void,
): WantedWatch {
  let watcher: FSWatcher | undefined;
  let timer: NodeJS.Timeout | undefined;

  function look(): void {
    if (files.rmdir(namesChangedPath(place)) === undefined) onNames?.();
    const wishes = readWanted(files, place);
    if (typeof wishes === 'string' || wishes.length === 0) return;
    // Taken away first, so that a wish that comes meanwhile is seen as a new one.
    for (const { name } of wishes) clearWanted(files, place, name);
    onWanted(wishes);
  }
  function fallBack(): void {
    watcher?.close();
    watcher = undefined;
    timer ??= setInterval(look, fallbackMs).unref();
  }
  try {
    // A burst of ADDs causes an event each.
    const lookSoon = oncePerTurn(() => watcher !== undefined && look());
    watcher = watch(wantedPath(place), lookSoon).unref();
    watcher.on('error', fallBack);
  } catch {
    fallBack();
  }
  look();
  return {
    look,
    stop() {
      watcher?.close();
      watcher = undefined;
      clearInterval(timer);
    },
  };
}
