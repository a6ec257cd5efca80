// The rows of the name log. A write costs only the rows that it changes, however many names there are.
import type { DatabaseSync } from 'node:sqlite';
import { detach } from '../../support/bugs.ts';
import type { BackgroundWriter } from './backgroundWriter.ts';
import { tryStorage } from './database.ts';
import { assertIntact, selectChecked } from './rowChecksums.ts';
import type { Store } from './types.ts';

/** Creates the store's methods for the name log. */
export function createNameLogMethods(
  database: DatabaseSync,
  path: string,
  writer: BackgroundWriter,
): Pick<Store, 'loadNameLog' | 'persistNameLog'> {
  const selectPage = database.prepare(
    `${selectChecked('key, value', 'name_log')} WHERE key > ? ORDER BY key LIMIT ?`,
  );
  const put = database.prepare(
    'INSERT OR REPLACE INTO name_log (key, value, sum) VALUES (:key, :value, row_sum(:key, :value))',
  );
  const drop = database.prepare('DELETE FROM name_log WHERE key = ?');
  return {
    loadNameLog: (after, limit) =>
      tryStorage(path, () =>
        selectPage
          .all(after, limit)
          .map(assertIntact)
          .map((row) => [String(row['key']), String(row['value'])] as const),
      ),
    persistNameLog(rows, done) {
      const written = writer.write(() => {
        for (const [key, value] of rows) {
          if (value === undefined) drop.run(key);
          else put.run({ key, value });
        }
      });
      detach(written.then(done));
    },
  };
}
