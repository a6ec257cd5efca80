/** Uses inotify to notice at once that a container with a sticky address has ended. Polling takes up to a second. */
import { type FSWatcher, watch } from 'node:fs';
import { prefixOf } from '@hedgerow/core/address';
import type { ObservedBinding } from '@hedgerow/core/internal/claims';
import { blockPath, type RunPlace } from '@hedgerow/core/internal/claims';

/** Returns a function that watches the block of each sticky name in use, and stops watching all other blocks. */
export function watchReleases(
  place: RunPlace,
  onChange: () => void,
): (names: readonly ObservedBinding[]) => void {
  let watchers = new Map<string, FSWatcher | undefined>();
  function start(path: string): FSWatcher | undefined {
    try {
      return watch(path, onChange).on('error', onChange).unref();
    } catch {
      return undefined;
    }
  }
  return (names) => {
    const before = watchers;
    watchers = new Map();
    for (const { pool, prefix, key, sinceMs, releasedAtMs } of names) {
      if (key === '' || releasedAtMs !== undefined) continue;
      const id = `${pool} ${prefix} ${sinceMs}`;
      watchers.set(id, before.get(id) ?? start(blockPath(place, pool, 'blocks', prefixOf(prefix))));
    }
    for (const [id, watcher] of before) if (!watchers.has(id)) watcher?.close();
  };
}
