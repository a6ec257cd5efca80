// The replicated set on disk: a log of updates. After a checkpoint, the entries that remain replace it.
import type { DatabaseSync } from 'node:sqlite';
import { markCompacted } from './checkpointRow.ts';
import { durably, guarded, type Stored } from './database.ts';
import { intact, selectChecked } from './rowSums.ts';

/** Appends one update. */
export const insertUpdate = 'INSERT INTO updates (bytes, sum) VALUES (?1, row_sum(?1))';

/** The table of updates. */
interface UpdateLog {
  load(after?: number, most?: number): Stored<readonly Uint8Array[]>;
  numberOf(update: Uint8Array): number | undefined;
  read(number: number): Stored<Uint8Array | undefined>;
  /** Inside a transaction. */
  append(update: Uint8Array): void;
  compact(whole: readonly Uint8Array[]): Stored<void>;
}

/** Opens the log. */
export function updateLog(database: DatabaseSync, path: string): UpdateLog {
  const numbers = new WeakMap<Uint8Array, number>();
  const insert = database.prepare(insertUpdate);
  const append = (update: Uint8Array): void => {
    numbers.set(update, Number(insert.run(update).lastInsertRowid));
  };
  const select = database.prepare(`${selectChecked('bytes', 'updates')} WHERE id = ?`);
  return {
    append,
    load: (after = 0, most = -1) =>
      guarded(path, () =>
        database
          .prepare('SELECT id, bytes FROM updates WHERE id > ? ORDER BY id LIMIT ?')
          .all(after, most)
          .map((row) => {
            const update = row['bytes'] as Uint8Array;
            numbers.set(update, Number(row['id']));
            return update;
          }),
      ),
    numberOf: (update) => numbers.get(update),
    read: (number) =>
      guarded(path, () => intact(select.get(number))?.['bytes'] as Uint8Array | undefined),
    compact: (whole) =>
      durably(database, path, () => {
        database.exec('DELETE FROM updates');
        for (const update of whole) append(update);
        database.exec(markCompacted);
      }),
  };
}
