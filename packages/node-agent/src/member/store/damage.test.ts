// Damage to the file is refused as damage, and never read as other data.
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { must } from '@hedgerow/core';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { connect } from './database.ts';
import {
  archiveDamagedState,
  checkStateDirUnused,
  createState,
  damagedState,
  databasePath,
  openStore,
  type Store,
} from './index.ts';
import { createNoteMethods } from './notes.ts';
import { checksumSqlByTable } from './rowChecksums.ts';
import { codeOf, contents, key, otherKey, persistNames, TestStores } from './testStores.ts';
import { createTokenMethods } from './tokens.ts';
import { createCheckpointMethods, openUpdateLog } from './updateLog.ts';

const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);

function everything(store: Store): unknown {
  const { storeId, identity } = store;
  const tables = [
    store.loadRegister(),
    store.loadAcceptors(),
    store.loadUpdates(),
    store.loadCheckpoint(),
    store.notes(''),
    store.tokens(),
  ];
  return { storeId, identity, tables };
}

let stores: TestStores;
let path: string;
let written: unknown;
beforeEach(() => {
  stores = new TestStores();
  path = databasePath(stores.directory);
  must(createState(stores.directory, key, contents));
  const store = stores.open();
  must(store.appendUpdates([bytesOf('an-update'), new Uint8Array(0)]));
  must(store.persistCheckpoint(bytesOf('a-checkpoint')));
  must(store.putNotes({ 'a-name': 'a-value' }));
  must(store.recordToken({ id: 'a-token', invitation: bytesOf('an-invitation') }, otherKey.member));
  must(store.recordToken({ id: 'revoked-token', invitation: bytesOf('another') }, 'a-user'));
  must(store.revokeToken('revoked-token'));
  written = everything(store);
  stores.close(store);
});
afterEach(() => stores.end());

function flipped(file: Buffer, at: number, bit: number): Buffer {
  const changed = Buffer.from(file);
  changed.writeUInt8(file.readUInt8(at) ^ (1 << bit), at);
  return changed;
}

it.each([
  ['meta', '/ip4/127.0.0.1'],
  ['updates', 'an-update'],
  ['checkpoint', 'a-checkpoint'],
  ['notes', 'a-name'],
  ['notes', 'a-value'],
  ['tokens', 'an-invitation'],
  ['token_uses', 'a-user'],
])(
  "a flipped bit in table %s (%s) is reported with the table's name and advice to rejoin",
  (table, text) => {
    const file = readFileSync(path);
    writeFileSync(path, flipped(file, file.indexOf(text) + 3, 0));
    const message = expect.stringMatching(`is damaged.*hedgerow rejoin.*table ${table} `);
    expect(openStore(stores.directory)).toMatchObject({
      error: { code: 'storage-corrupt', message },
    });
  },
);

it('a flipped bit anywhere after the header is refused as damage, or changes no data', () => {
  const file = readFileSync(path);
  const pageBytes = 4096;
  // All of the pages' headers, and a sample of the other bytes that are in use.
  const places = [...file.keys()].filter(
    (at) => at >= 100 && (at % pageBytes < 10 || (file[at] !== 0 && at % 11 === 0)),
  );
  let refused = 0;
  for (const at of places) {
    writeFileSync(path, flipped(file, at, at % 8));
    const opened = openStore(stores.directory);
    if (opened.ok) {
      expect(everything(opened.value), `byte ${at}`).toEqual(written);
      opened.value.close();
    } else {
      expect(opened.error.code, `byte ${at}: ${opened.error.message}`).toBe('storage-corrupt');
      refused += 1;
    }
  }
  expect(refused).toBeGreaterThan(places.length / 2);
});

it('a row that changes while the agent runs is refused when it is read', () => {
  const database = connect(path);
  const log = openUpdateLog(database, path);
  database.exec(
    `UPDATE updates SET bytes = x'00'; UPDATE notes SET value = ''; UPDATE tokens SET revoked = 0; UPDATE checkpoint SET compacted = 1`,
  );
  const notes = createNoteMethods(database, path);
  const reads = [
    log.read(1),
    createCheckpointMethods(database, path, log.append).loadCheckpoint(),
    notes.note('a-name'),
    notes.notes(''),
    createTokenMethods(database, path).tokens(),
  ];
  database.close();
  expect(reads.map(codeOf)).toEqual(reads.map(() => 'storage-corrupt'));
});

function alter(sql: string): void {
  const database = new DatabaseSync(path);
  database.exec(sql);
  database.close();
}

it.each([
  ['has no bytes', (): void => writeFileSync(path, '')],
  [
    'has no tables',
    (): void => {
      writeFileSync(path, '');
      alter('PRAGMA journal_mode = WAL');
    },
  ],
  ['has a wrong application id', (): void => alter('PRAGMA application_id = 1')],
  ['lacks a table', (): void => alter('DROP TABLE notes')],
  ['lacks the table of the checkpoint', (): void => alter('DROP TABLE checkpoint')],
])("a database file that %s is reported as damaged, and not as another program's", (_, damage) => {
  damage();
  const { size } = statSync(path);
  expect(codeOf(openStore(stores.directory))).toBe('storage-corrupt');
  expect(statSync(path).size).toBe(size);
});

/** Opens a migrated store, which has no checkpoint, and compares the rest with what was written. */
function expectMigrated(): void {
  const store = stores.open();
  expect(must(store.loadCheckpoint())).toBeUndefined();
  must(store.persistCheckpoint(bytesOf('a-checkpoint')));
  expect(everything(stores.reopen(store))).toEqual(written);
}

it('the migration from schema 7 adds the checkpoint table', () => {
  alter('DROP TABLE checkpoint; DROP TABLE name_log; PRAGMA user_version = 7');
  expectMigrated();
});

it('the migration from schema 6 adds checksums in one transaction, or changes nothing', () => {
  const dropped = Object.keys(checksumSqlByTable).map(
    (table) => `ALTER TABLE ${table} DROP COLUMN sum;`,
  );
  const failing = `CREATE TRIGGER failing BEFORE UPDATE ON token_uses BEGIN SELECT raise(FAIL, 'no'); END`;
  alter(
    `${dropped.join('')} DROP TABLE checkpoint; DROP TABLE name_log; PRAGMA user_version = 6; ${failing}`,
  );
  const before = readFileSync(path);
  expect(codeOf(openStore(stores.directory))).toBe('storage-internal');
  expect(readFileSync(path).equals(before)).toBe(true);
  alter('DROP TRIGGER failing');
  expectMigrated();
});

it('a state directory is archived only if it is damaged, and an interrupted archiving is completed', () => {
  const { directory } = stores;
  const locked = stores.open();
  expect(damagedState(directory)).toBeUndefined();
  stores.close(locked);
  expect(damagedState(directory)).toBeUndefined();
  writeFileSync(path, '');
  writeFileSync(`${path}-wal`, 'a log');
  const folder = join(directory, `damaged-${key.member}`);
  const damaged = { member: key.member, folder };
  expect(damagedState(directory)).toEqual(damaged);
  mkdirSync(folder);
  renameSync(path, join(folder, 'hedgerow.db'));
  expect(damagedState(directory)).toEqual(damaged);
  must(archiveDamagedState(directory, damaged));
  expect(readdirSync(folder).sort()).toEqual(['hedgerow.db', 'hedgerow.db-wal', 'key']);
  expect([checkStateDirUnused(directory).ok, existsSync(`${path}-wal`)]).toEqual([true, false]);
});

it('a database of schema 9 gains the name log, which is read in pages and checked', async () => {
  alter('DROP TABLE name_log; PRAGMA user_version = 9');
  const store = stores.open();
  expect(everything(store)).toEqual(written);
  must(await persistNames(store, { c: '3', a: '1', b: '2', d: '4' }));
  must(await persistNames(store, { b: undefined }));
  stores.close(store);
  alter("UPDATE name_log SET value = '5' WHERE key = 'd'");
  const reopened = stores.open();
  expect(Object.fromEntries(must(reopened.loadNameLog('', 2)))).toEqual({ a: '1', c: '3' });
  expect(codeOf(reopened.loadNameLog('c', 2))).toBe('storage-corrupt');
});
