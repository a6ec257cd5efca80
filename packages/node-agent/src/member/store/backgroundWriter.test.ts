// The order of writes and syncs. A test holds back each sync, and a power cut keeps any of the unsynced sectors.
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { must } from '@hedgerow/core';
import { Random } from '@hedgerow/core/testing';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { createStore, databasePath, type Store } from './index.ts';
import { codeOf, contents, persistNames, TestStores } from './testStores.ts';

const sector = 512;
const random = new Random(1);
let stores: TestStores;
let store: Store;
let main: string;
let log: string;
/** What each file held at its last sync. */
let synced: Map<string, Buffer>;
let waiting: { readonly path: string; end(error?: Error): void }[];
let blockingSyncs: string[];
let confirmed: number;

const pathOf = (file: number) => fs.readlinkSync(`/proc/self/fd/${file}`);

beforeEach(() => {
  stores = new TestStores();
  must(createStore(stores.directory, contents));
  store = stores.open();
  must(store.putNotes({ first: 'write' }));
  main = fs.realpathSync(databasePath(stores.directory));
  log = `${main}-wal`;
  synced = new Map([main, log].map((path) => [path, fs.readFileSync(path)]));
  [waiting, blockingSyncs, confirmed] = [[], [], 0];
  vi.spyOn(fs, 'fdatasyncSync').mockImplementation((file) => void blockingSyncs.push(pathOf(file)));
  vi.spyOn(fs, 'fdatasync').mockImplementation((file, done) => {
    const path = pathOf(file);
    const bytes = fs.readFileSync(path);
    const end = (error?: Error) => {
      if (!error) synced.set(path, bytes);
      done(error ?? null);
    };
    waiting.push({ path, end });
  });
  syncBuiltinESMExports();
});

afterEach(() => {
  stores.end();
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

/** Writes rows of some pages each, one after the other, until a write fails. */
async function keepWriting(): Promise<void> {
  while ((await persistNames(store, { [confirmed]: 'x'.repeat(60_000) })).ok) confirmed++;
}

async function endSync(error?: Error): Promise<void> {
  waiting.shift()?.end(error);
  await nextTurn();
}

async function runUntilMerge(): Promise<void> {
  void keepWriting();
  for (let count = 0; count < 50 && waiting[0]?.path !== main; count++) await endSync();
  expect(waiting[0]?.path).toBe(main);
}

function rowsAfterPowerCut(survives: (offset: number) => boolean): number {
  const copy = new TestStores();
  try {
    for (const [path, old] of synced) {
      const written = fs.readFileSync(path);
      const left = Buffer.concat([old], written.length);
      for (let at = 0; at < written.length; at += sector)
        if (survives(at)) written.copy(left, at, at, at + sector);
      fs.writeFileSync(path.replace(main, databasePath(copy.directory)), left);
    }
    return must(copy.open().loadNameLog('', 1000)).length;
  } finally {
    copy.end();
  }
}

it('a power cut during any disk sync loses no confirmed write', async () => {
  void keepWriting();
  const cuts = [() => false, () => random.chance(0.5), (offset: number) => offset > 30_000];
  let merges = 0;
  while (confirmed < 16) {
    await endSync();
    if (waiting[0]?.path === main) merges++;
    for (const cut of cuts) expect(rowsAfterPowerCut(cut)).toBeGreaterThanOrEqual(confirmed);
  }
  expect(merges).toBe(1);
  expect(fs.statSync(log).size).toBeLessThan(1024 * 1024);
});

it('while the write-ahead log is being merged or restarted, another transaction first syncs the file that is being changed', async () => {
  await runUntilMerge();
  must(store.putNotes({ during: 'the merge' }));
  expect(blockingSyncs).toEqual([main]);
  await endSync();
  must(store.putNotes({ during: 'the restart' }));
  must(store.putNotes({ after: 'both' }));
  expect(blockingSyncs).toEqual([main, log]);
});

it('closing the store syncs an unfinished merge of the write-ahead log, and opening it syncs the log', async () => {
  await runUntilMerge();
  stores.reopen(store);
  expect(blockingSyncs).toEqual([main, log]);
});

it('a failed sync refuses its write and all later ones, until the next start', async () => {
  const written = persistNames(store, { a: '1' });
  await nextTurn();
  await endSync(new Error('EIO'));
  const results = [
    await written,
    await persistNames(store, { a: '1' }),
    store.putNotes({ b: '2' }),
  ];
  expect(results.map(codeOf)).toEqual(['storage-io', 'storage-io', 'storage-io']);
  expect(codeOf(stores.reopen(store).putNotes({ b: '2' }))).toBe('ok');
});

it('the next start repeats a merge of the write-ahead log whose sync has failed', async () => {
  await runUntilMerge();
  await endSync(new Error('EIO'));
  stores.close(store);
  fs.writeFileSync(main, synced.get(main) as Buffer);
  expect(must(stores.open().loadNameLog('', 1000))).toHaveLength(confirmed);
});
