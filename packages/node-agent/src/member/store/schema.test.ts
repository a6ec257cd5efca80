import { DatabaseSync } from 'node:sqlite';
import { expect, it } from 'vitest';
import { checkSchema, createTablesSql, readSchemaVersion } from './schema.ts';

/** A database of today's schema with one note, and the number of that schema. */
function today() {
  const database = new DatabaseSync(':memory:');
  database.exec(`${createTablesSql} INSERT INTO notes (name, value) VALUES ('kept', 'yes');`);
  const version = Number(database.prepare('PRAGMA user_version').get()?.['user_version']);
  const notes = () =>
    database
      .prepare('SELECT * FROM notes')
      .all()
      .map(({ sum: _, ...row }) => row);
  return { database, version, notes };
}

const addColumn = 'ALTER TABLE notes ADD COLUMN later TEXT';
const fillColumn = 'UPDATE notes SET later = value';

it('a schema upgrade runs the migrations in order, each only once', () => {
  const { database, version, notes } = today();
  const steps = { [version]: addColumn, [version + 1]: fillColumn };
  expect(checkSchema(database, 'db', version + 2, steps).ok).toBe(true);
  expect(checkSchema(database, 'db', version + 2, steps).ok).toBe(true);
  expect(readSchemaVersion(database, 'db')).toEqual({ ok: true, value: version + 2 });
  expect(notes()).toEqual([{ name: 'kept', value: 'yes', later: 'yes' }]);
});

it.each([
  ['is missing', undefined, 'storage-older'],
  ['fails', 'UPDATE absent SET x = 1', 'storage-internal'],
])('a schema upgrade changes nothing if its second migration %s', (_how, second, code) => {
  const { database, version, notes } = today();
  const steps = { [version]: addColumn, ...(second && { [version + 1]: second }) };
  expect(checkSchema(database, 'db', version + 2, steps)).toMatchObject({ error: { code } });
  expect(readSchemaVersion(database, 'db')).toEqual({ ok: true, value: version });
  expect(notes()).toEqual([{ name: 'kept', value: 'yes' }]);
});
