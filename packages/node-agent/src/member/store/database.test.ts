import { afterAll, expect, it } from 'vitest';
import { connect, openDatabase, tryStorage } from './database.ts';

const database = connect(':memory:');
database.exec('CREATE TABLE t (id INTEGER PRIMARY KEY, name TEXT NOT NULL) STRICT');
afterAll(() => database.close());

const bug = { code: 'storage-internal', message: expect.stringContaining('a bug in Hedgerow') };

it.each([
  ['a parameter too many', 'SELECT 1'],
  ['a syntax error', 'SELEKT ?'],
  ['an unknown function', 'SELECT absent(?)'],
  ['a broken constraint', 'INSERT INTO t VALUES (length(?), NULL)'],
  ['a wrong type', "INSERT INTO t VALUES (?, 'name')"],
])(
  'an SQL statement with %s is reported as a bug in Hedgerow, even during the check for damage',
  (_, sql) => {
    const work = (): unknown => database.prepare(sql).run('text');
    expect(tryStorage('db', work)).toMatchObject({ error: bug });
    expect(tryStorage('db', work, 'storage-corrupt')).toMatchObject({ error: bug });
  },
);

it('a file that cannot be opened is blamed on neither Hedgerow nor the disk', () => {
  expect(openDatabase('/dev/null/db')).toMatchObject({
    error: { code: 'storage-io', message: expect.not.stringMatching(/disk|bug/) },
  });
});
