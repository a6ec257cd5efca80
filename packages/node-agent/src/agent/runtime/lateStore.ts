/**
 * Stores what others published, a little later and several at once: losing the last second of it costs
 * one round of anti-entropy, and one write a second is kinder to the disk than one per update.
 */
import type { Result } from '@hedgerow/core';
import type { Log } from '../../contract/log.ts';
import type { Store } from '../../store/index.ts';

const delayMs = 200;
/** Waiting updates are written at once above this. */
const maxWaiting = 256;

export interface LateStore {
  storeLater(update: Uint8Array): void;
  /** Does a write with what waits in it. What was refused goes on waiting. */
  storeWith(write: (waiting: readonly Uint8Array[]) => Result<void>): Result<void>;
  /** Writes what waits. True when all that ever came is stored. */
  flush(): boolean;
}

/** Nothing waits at first. `onStored` hears of each update that was stored. */
export function createLateStore(
  store: Pick<Store, 'appendUpdates'>,
  log: Log,
  onStored: (update: Uint8Array) => void,
): LateStore {
  let waiting: Uint8Array[] = [];
  let timer: NodeJS.Timeout | undefined;
  let isWhole = true;
  function flush(): boolean {
    clearTimeout(timer);
    timer = undefined;
    if (waiting.length === 0) return isWhole;
    const stored = store.appendUpdates(waiting);
    // Kept in memory they would only grow: anti-entropy brings them again after a restart.
    if (!stored.ok)
      log.warn({ problem: stored.error.message }, 'cannot store updates from other members');
    isWhole &&= stored.ok;
    if (stored.ok) waiting.forEach(onStored);
    waiting = [];
    return isWhole;
  }
  return {
    storeLater(update) {
      waiting.push(update);
      if (waiting.length >= maxWaiting) flush();
      else timer ??= setTimeout(flush, delayMs);
    },
    storeWith(write) {
      const stored = write(waiting);
      if (stored.ok) {
        clearTimeout(timer);
        timer = undefined;
        waiting.forEach(onStored);
        waiting = [];
      }
      return stored;
    },
    flush,
  };
}
