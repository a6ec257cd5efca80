// A program reads its own state files, which ends SQLite's lock. No confirmed write may be lost afterwards.
import { execFileSync } from 'node:child_process';
import { readFileSync, symlinkSync } from 'node:fs';
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { must } from '@hedgerow/core';
import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest';
import { createStore, databasePath, openStore, type Store } from './index.ts';
import { codeOf, contents, persistNames, TestStores } from './testStores.ts';

let stores: TestStores;
let store: Store;
beforeEach(() => {
  stores = new TestStores();
  must(createStore(stores.directory, contents));
  store = stores.open();
  must(store.putNotes({ writer: 'first' }));
  readFileSync(databasePath(stores.directory));
});
afterEach(() => stores.end());

const inOtherProcess = (script: string): string =>
  execFileSync(process.execPath, stores.childArguments(script), { encoding: 'utf8' }).trim();

it('a second open of the store is refused in this process, even through a symbolic link, and in another process', () => {
  const alias = join(stores.directory, 'alias');
  symlinkSync('.', alias);
  expect(openStore(alias)).toMatchObject({
    error: { code: 'storage-busy', message: expect.stringContaining('This process has already') },
  });
  expect(inOtherProcess('console.log(openStore(directory).error?.code)')).toBe('storage-busy');
  must(store.putNotes({ writer: 'still the first' }));
});

it('a copy of a locked state directory can be opened', async () => {
  const copy = new TestStores();
  onTestFinished(() => copy.end());
  await cp(stores.directory, copy.directory, { recursive: true });
  expect(must(copy.open().note('writer'))).toBe('first');
});

it.each([
  ['deleted', false],
  ['reused', true],
])(
  'the store stops writing once a process without the lock has %s the write-ahead log',
  async (_, hasRoom) => {
    if (hasRoom) must(store.preallocate());
    must(store.putNotes({ writer: 'first again' }));
    inOtherProcess(`
    process.getBuiltinModule('node:child_process').spawnSync = () => ({ status: null });
    openStore(directory).value.close();
    openStore(directory).value.putNotes({ writer: 'second' });
    process.exit();
  `);
    expect(codeOf(await persistNames(store, { laptop: 'lost' }))).toBe('storage-io');
    expect(codeOf(store.putNotes({ writer: 'lost' }))).toBe('storage-io');
    expect(must(stores.reopen(store).note('writer'))).toBe('second');
  },
);
