/**
 * The library's ticket, the file through which the agent wakes a caller that waits for a block. It is a plain file
 * watched with inotify, because Node cannot create a named pipe.
 */
import { randomBytes } from 'node:crypto';
import { type FSWatcher, statSync, watch, writeFileSync } from 'node:fs';
import type { Files } from '@hedgerow/core/internal/claims';
import { BlockRequester, type WakeupTicket } from '@hedgerow/core/internal/claims';

/** A ticket on which a program sleeps without blocking its event loop. */
export interface WatchedTicket extends WakeupTicket {
  /** Calls `wake` when the agent writes to the ticket, or at once if the agent has written since the last call. */
  onWake(wake: () => void): void;
}

/** Creates the object through which one library call requests blocks from the agent. The caller must call its `end`. */
export function createBlockRequester(files: Files): BlockRequester<WatchedTicket> {
  return new BlockRequester({
    files,
    nowMs: () => performance.now(),
    randomId: () => randomBytes(6).toString('hex'),
    openTicket: (path) => openTicket(files, path),
  });
}

function openTicket(files: Files, path: string): WatchedTicket | undefined {
  let watcher: FSWatcher | undefined;
  let isWoken = false;
  let pendingWake: (() => void) | undefined;
  function deliver(): void {
    const wake = pendingWake;
    isWoken = wake === undefined;
    pendingWake = undefined;
    wake?.();
  }
  try {
    writeFileSync(path, '', { flag: 'wx', mode: 0o600 });
    watcher = watch(path, deliver).on('error', deliver);
    // Check the file's size, because the agent may have written to the ticket before the watch began.
    isWoken = statSync(path).size > 0;
  } catch {
    watcher?.close();
    files.unlink(path);
    return undefined;
  }
  return {
    onWake(wake) {
      pendingWake = wake;
      if (isWoken) deliver();
    },
    close: () => watcher.close(),
  };
}

/**
 * The polling interval of a call without a ticket, when the agent is not up yet. Milliseconds.
 */
const pollMs = 20;

/**
 * Resolves when the agent writes to the ticket, `ms` have passed or the signal aborts. Without a ticket it resolves
 * after `pollMs` at the latest, so that the caller polls.
 */
export function sleepOnTicket(
  ticket: WatchedTicket | undefined,
  ms: number,
  signal?: AbortSignal,
): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(end, Math.ceil(ticket === undefined ? Math.min(pollMs, ms) : ms));
    function end(): void {
      clearTimeout(timer);
      signal?.removeEventListener('abort', end);
      resolve();
    }
    signal?.addEventListener('abort', end);
    ticket?.onWake(end);
  });
}
