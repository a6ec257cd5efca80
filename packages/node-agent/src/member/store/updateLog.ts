// Stores the replicated set as a log of updates. After a checkpoint, the log is rewritten with only the entries that
// the checkpoint does not cover.
import type { DatabaseSync } from 'node:sqlite';
import { type StorageResult, transactDurably, tryStorage } from './database.ts';
import { assertIntact, selectChecked } from './rowChecksums.ts';
import type { Store } from './types.ts';

/** Appends one update. */
export const insertUpdateSql = 'INSERT INTO updates (bytes, sum) VALUES (:bytes, row_sum(:bytes))';

/** The table of updates. */
interface UpdateLog {
  load(after?: number, limit?: number): StorageResult<readonly Uint8Array[]>;
  numberOf(update: Uint8Array): number | undefined;
  read(number: number): StorageResult<Uint8Array | undefined>;
  /** Appends an update to the log. Call it inside a transaction. */
  append(update: Uint8Array): void;
  compact(updates: readonly Uint8Array[]): StorageResult<void>;
}

/** Opens the table that stores the updates of the replicated set. */
export function openUpdateLog(database: DatabaseSync, path: string): UpdateLog {
  const rowIdsByUpdate = new WeakMap<Uint8Array, number>();
  const insert = database.prepare(insertUpdateSql);
  const append = (update: Uint8Array): void => {
    rowIdsByUpdate.set(update, Number(insert.run({ bytes: update }).lastInsertRowid));
  };
  const select = database.prepare(`${selectChecked('bytes', 'updates')} WHERE id = ?`);
  return {
    append,
    load: (after = 0, limit = -1) =>
      tryStorage(path, () =>
        database
          .prepare('SELECT id, bytes FROM updates WHERE id > ? ORDER BY id LIMIT ?')
          .all(after, limit)
          .map((row) => {
            const update = row['bytes'] as Uint8Array;
            rowIdsByUpdate.set(update, Number(row['id']));
            return update;
          }),
      ),
    numberOf: (update) => rowIdsByUpdate.get(update),
    read: (number) =>
      tryStorage(path, () => assertIntact(select.get(number))?.['bytes'] as Uint8Array | undefined),
    compact: (updates) =>
      transactDurably(database, path, () => {
        database.exec('DELETE FROM updates');
        for (const update of updates) append(update);
        database.exec(markCompactedSql);
      }),
  };
}

/**
 * The latest checkpoint, in one row. It is stored before the updates that it covers are removed, so a crash between the two loses nothing.
 */
export function createCheckpointMethods(
  database: DatabaseSync,
  path: string,
  append: UpdateLog['append'],
): Pick<Store, 'loadCheckpoint' | 'persistCheckpoint'> {
  return {
    loadCheckpoint: () =>
      tryStorage(path, () => {
        const row = assertIntact(
          database.prepare(selectChecked('bytes, compacted', 'checkpoint')).get(),
        );
        return row && { bytes: row['bytes'] as Uint8Array, isCompacted: row['compacted'] === 1 };
      }),
    persistCheckpoint: (bytes, update) =>
      transactDurably(database, path, () => {
        database
          .prepare(
            'INSERT OR REPLACE INTO checkpoint (id, bytes, compacted, sum) VALUES (1, :bytes, 0, row_sum(:bytes, 0))',
          )
          .run({ bytes });
        if (update !== undefined) append(update);
      }),
  };
}

/** Marks the checkpoint as compacted. It runs in the transaction that replaces the updates. */
const markCompactedSql = 'UPDATE checkpoint SET compacted = 1, sum = row_sum(bytes, 1)';
