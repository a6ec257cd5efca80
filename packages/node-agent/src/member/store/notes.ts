// Notes: small named strings that must survive a crash, such as the block journal.
import type { DatabaseSync } from 'node:sqlite';
import { transactDurably, transactUnsynced, tryStorage } from './database.ts';
import { assertIntact, selectChecked } from './rowChecksums.ts';
import type { Store } from './types.ts';

/** Creates the store's methods for notes. */
export function createNoteMethods(
  database: DatabaseSync,
  path: string,
): Pick<Store, 'note' | 'notes' | 'putNotes'> {
  const selectOne = database.prepare(`${selectChecked('value', 'notes')} WHERE name = ?`);
  const selectByPrefix = database.prepare(
    `${selectChecked('name, value', 'notes')} WHERE substr(name, 1, length(?)) = ? ORDER BY name`,
  );
  const put = database.prepare(
    'INSERT OR REPLACE INTO notes (name, value, sum) VALUES (:name, :value, row_sum(:name, :value))',
  );
  const drop = database.prepare('DELETE FROM notes WHERE name = ?');
  return {
    note: (name) =>
      tryStorage(path, () => {
        const value = assertIntact(selectOne.get(name))?.['value'];
        return value === undefined ? undefined : String(value);
      }),
    notes: (prefix) =>
      tryStorage(
        path,
        () =>
          new Map(
            selectByPrefix
              .all(prefix, prefix)
              .map(assertIntact)
              .map((row) => [String(row['name']), String(row['value'])]),
          ),
      ),
    putNotes: (notes, lifetime) =>
      (lifetime === 'boot' ? transactUnsynced : transactDurably)(database, path, () => {
        for (const [name, value] of Object.entries(notes)) {
          if (value === undefined) drop.run(name);
          else put.run({ name, value });
        }
      }),
  };
}

/** The note that marks an ephemeral member for commands that run without its agent. */
export const ephemeralNoteKey = 'ephemeral';

/** The note with the name that a node had in its 0.1.0 cluster. That name applies while no `name` is configured. */
export const importedNameNoteKey = 'imported name';
