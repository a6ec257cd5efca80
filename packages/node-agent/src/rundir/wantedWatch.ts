/**
 * Notices the plugins' requests for space within about a millisecond, by inotify. If that is unavailable, because of
 * limits or the file system, it polls ten times a second.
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

/** Watches the run directory for the plugins' requests for space. */
export interface WantedWatch {
  /** Checks for requests now, without waiting for an event. */
  check(): void;
  stop(): void;
}

const fallbackMs = 100;

/**
 * Removes the requests that it finds, and passes them to `onWanted`. Calls `onNames` after the ADD of a sticky name.
 */
export function watchWanted(
  files: Files,
  place: RunPlace,
  onWanted: (requests: readonly FoundWish[]) => void,
  onNames?: () => void,
): WantedWatch {
  let watcher: FSWatcher | undefined;
  let timer: NodeJS.Timeout | undefined;

  function check(): void {
    if (files.rmdir(namesChangedPath(place)) === undefined) onNames?.();
    const requests = readWanted(files, place);
    if (typeof requests === 'string' || requests.length === 0) return;
    // Remove the requests before handling them, so that one which arrives meanwhile is seen as new.
    for (const { name } of requests) clearWanted(files, place, name);
    onWanted(requests);
  }
  function fallBack(): void {
    watcher?.close();
    watcher = undefined;
    timer ??= setInterval(check, fallbackMs).unref();
  }
  try {
    // Each ADD of a burst causes an event, so handle them together.
    const checkSoon = oncePerTurn(() => watcher !== undefined && check());
    watcher = watch(wantedPath(place), checkSoon).unref();
    watcher.on('error', fallBack);
  } catch {
    fallBack();
  }
  check();
  return {
    check,
    stop() {
      watcher?.close();
      watcher = undefined;
      clearInterval(timer);
    },
  };
}
