// The replicated set on disk: a log of updates, now and then replaced by larger ones that contain them all.
import type { DatabaseSync } from 'node:sqlite';
import { ok } from '@hedgerow/core';
import { durably, guarded, type Stored } from './database.ts';
import { intact, selectChecked } from './rowSums.ts';

/** Appends one update. */
export const insertUpdate = 'INSERT INTO updates (bytes, sum) VALUES (?1, row_sum(?1))';

/** Compact when the log is longer than this... */
const minCount = 1000;
/** ...and its updates have fewer bytes each. What a compaction leaves has several times as many. */
const smallBytes = 8192;

/** Number of updates and their bytes. */
interface LogSize {
  readonly count: number;
  readonly bytes: number;
}

/** The table of updates. */
interface UpdateLog {
  load(after?: number, most?: number): Stored<readonly Uint8Array[]>;
  numberOf(update: Uint8Array): number | undefined;
  read(number: number): Stored<Uint8Array | undefined>;
  /** Inside a transaction; `grown` follows once it is durable. */
  append(update: Uint8Array): void;
  grown(updates: readonly Uint8Array[]): void;
  size(): LogSize;
  worthCompacting(): boolean;
  compact(whole: readonly Uint8Array[]): Stored<void>;
}

/** Reads how large the log is, and opens it. */
export function updateLog(database: DatabaseSync, path: string): Stored<UpdateLog> {
  const measured = guarded(path, () => measure(database));
  if (!measured.ok) return measured;
  let { count, bytes } = measured.value;
  const numbers = new WeakMap<Uint8Array, number>();
  const insert = database.prepare(insertUpdate);
  const append = (update: Uint8Array): void => {
    numbers.set(update, Number(insert.run(update).lastInsertRowid));
  };
  const select = database.prepare(`${selectChecked('bytes', 'updates')} WHERE id = ?`);
  return ok({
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
    grown: (updates) => {
      count += updates.length;
      for (const update of updates) bytes += update.length;
    },
    size: () => ({ count, bytes }),
    worthCompacting: () => count > minCount && bytes < smallBytes * count,
    compact: (whole) => {
      const done = durably(database, path, () => {
        database.exec('DELETE FROM updates');
        for (const update of whole) append(update);
      });
      if (done.ok) {
        count = whole.length;
        bytes = whole.reduce((sum, update) => sum + update.length, 0);
      }
      return done;
    },
  });
}

/** Sizes as they are on disk. */
function measure(database: DatabaseSync): LogSize {
  const total = database
    .prepare('SELECT count(*) AS count, coalesce(sum(length(bytes)), 0) AS bytes FROM updates')
    .get();
  return {
    count: Number(total?.['count']),
    bytes: Number(total?.['bytes']),
  };
}
