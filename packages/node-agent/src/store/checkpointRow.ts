// The latest checkpoint, in one row. It is stored before the updates that it covers are removed, so a crash between the two loses nothing.
import type { DatabaseSync } from 'node:sqlite';
import { durably, guarded } from './database.ts';
import { intact, selectChecked } from './rowSums.ts';
import type { Store } from './types.ts';

/** The checkpoint's part of a store. */
export function checkpointRow(
  database: DatabaseSync,
  path: string,
): Pick<Store, 'loadCheckpoint' | 'persistCheckpoint'> {
  return {
    loadCheckpoint: () =>
      guarded(path, () => {
        const row = intact(database.prepare(selectChecked('bytes, compacted', 'checkpoint')).get());
        return row && { bytes: row['bytes'] as Uint8Array, isCompacted: row['compacted'] === 1 };
      }),
    persistCheckpoint: (bytes) =>
      durably(database, path, () => {
        database
          .prepare(
            'INSERT OR REPLACE INTO checkpoint (id, bytes, compacted, sum) VALUES (1, ?1, 0, row_sum(?1, 0))',
          )
          .run(bytes);
      }),
  };
}

/** Part of the transaction that replaces the updates. */
export const markCompacted = 'UPDATE checkpoint SET compacted = 1, sum = row_sum(bytes, 1)';
