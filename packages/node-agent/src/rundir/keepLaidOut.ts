/** Keeps what plugins expect of the run directory there, and true: pools as they are now, and a place for their wishes. */
import { isDeepStrictEqual } from 'node:util';
import type { FoundWish } from '@hedgerow/core/internal/noSpace';
import type { Pool } from '@hedgerow/core/pool';
import type { BlockContext } from './blocks.ts';
import { isLaidOut, type Layout, layOut } from './layOut.ts';
import { type WantedWatch, watchWanted } from './wantedWatch.ts';

/** The watch over wishes, and what may change of pools. */
export interface LaidOut extends WantedWatch {
  /** See `RunDirectory.setPools`. */
  setPools(pools: readonly Pool[]): boolean;
}

/**
 * Who wipes the directory takes more than blocks: the rest comes back, for plugins to read what is wrong. What could not be
 * written is tried again at each look.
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
