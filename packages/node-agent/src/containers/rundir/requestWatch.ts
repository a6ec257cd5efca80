/**
 * Notices the plugins' requests for space within about a millisecond, by inotify. If that is unavailable, because of
 * limits or the file system, it polls ten times a second.
 */
import { type FSWatcher, watch } from 'node:fs';
import type { ListedBlockRequest } from '@hedgerow/core/internal/claims';
import {
  clearWanted,
  type Files,
  namesChangedPath,
  type RunPlace,
  readWanted,
  wantedPath,
} from '@hedgerow/core/internal/claims';
import { oncePerTurn } from '../../support/turns.ts';

/** Watches the run directory for the plugins' requests for space. */
export interface RequestWatch {
  /** Checks for requests now, without waiting for an event. */
  check(): void;
  stop(): void;
}

const pollIntervalMs = 100;

/**
 * Removes the requests that it finds, and passes them to `onRequests`. Calls `onNamesChanged` after the ADD of a sticky name.
 */
export function watchBlockRequests(
  files: Files,
  place: RunPlace,
  onRequests: (requests: readonly ListedBlockRequest[]) => void,
  onNamesChanged?: () => void,
): RequestWatch {
  let watcher: FSWatcher | undefined;
  let timer: NodeJS.Timeout | undefined;

  function check(): void {
    if (files.rmdir(namesChangedPath(place)) === undefined) onNamesChanged?.();
    const requests = readWanted(files, place);
    if (typeof requests === 'string' || requests.length === 0) return;
    // Remove the requests before handling them, so that one which arrives meanwhile is seen as new.
    for (const { name } of requests) clearWanted(files, place, name);
    onRequests(requests);
  }
  function startPolling(): void {
    watcher?.close();
    watcher = undefined;
    timer ??= setInterval(check, pollIntervalMs).unref();
  }
  try {
    // Each ADD of a burst causes an event, so handle them together.
    const checkSoon = oncePerTurn(() => watcher !== undefined && check());
    watcher = watch(wantedPath(place), checkSoon).unref();
    watcher.on('error', startPolling);
  } catch {
    startPolling();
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
