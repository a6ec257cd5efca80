import { spawnSync } from 'node:child_process';
import { existsSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { must } from '@hedgerow/core';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { checkStateDirUnused, createState, databasePath, keyPath, openState } from './index.ts';
import { codeOf, contents, key, TestStores } from './testStores.ts';

let stores: TestStores;
let path: string;
beforeEach(() => {
  stores = new TestStores();
  path = databasePath(stores.directory);
  must(createState(stores.directory, key, contents));
});
afterEach(() => stores.end());

it('the store keeps all writes after a process that lost its lock was killed while closing it', () => {
  const second = stores.childArguments(`
    process.getBuiltinModule('node:child_process').spawnSync = () => ({ status: null });
    openStore(directory).value.close();
    openStore(directory).value.putNotes({ second: 'in the log' });
    process.kill(process.pid, 'SIGKILL');
  `);
  const first = stores.childArguments(`
    const opened = openStore(directory).value;
    opened.putNotes({ first: 'merged' });
    process.getBuiltinModule('node:fs').readFileSync(${JSON.stringify(path)});
    process.getBuiltinModule('node:child_process').spawnSync(process.execPath, ${JSON.stringify(second)});
    process.getBuiltinModule('node:sqlite').DatabaseSync.prototype.close = () => process.kill(process.pid, 'SIGKILL');
    opened.close();
  `);
  expect(spawnSync(process.execPath, first).signal).toBe('SIGKILL');
  expect(existsSync(path)).toBe(false);

  const { store } = must(openState(stores.directory));
  stores.track(store);
  expect([must(store.note('first')), must(store.note('second'))]).toEqual(['merged', 'in the log']);
});

it('a database that was renamed during a close is not restored while another store holds the lock', () => {
  stores.open();
  renameSync(path, `${path}.aside`);
  expect(codeOf(openState(stores.directory))).toBe('storage-busy');
  expect(existsSync(path)).toBe(false);
});

it('a file left by an interrupted close never replaces an existing database', () => {
  writeFileSync(`${path}.aside`, 'outdated');
  stores.track(must(openState(stores.directory)).store);
  expect(existsSync(`${path}.aside`)).toBe(true);
});

it('a state directory with only the renamed database of an interrupted close counts as used', () => {
  renameSync(path, `${path}.aside`);
  rmSync(keyPath(stores.directory));
  expect(codeOf(checkStateDirUnused(stores.directory))).toBe('state-used');
});
