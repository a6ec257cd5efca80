import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { must } from '@hedgerow/core';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { createState, moveState, openState } from './index.ts';
import { contents, key, otherKey, TestStores } from './testStores.ts';

let stores: TestStores;
beforeEach(() => {
  stores = new TestStores();
  must(createState(stores.directory, key, contents));
});
afterEach(() => stores.end());

it('opening a state removes what interrupted writes have left, and nothing else', () => {
  const left = [
    '.authority.key.0123456789ab',
    `key.${otherKey.member}.new`,
    'hedgerow.db.0123456789ab.new',
  ];
  const kept = ['.authority.key.swp', 'authority.key'];
  for (const name of [...left, ...kept]) writeFileSync(join(stores.directory, name), 'secret');
  must(openState(stores.directory)).store.close();
  expect(readdirSync(stores.directory).sort()).toEqual([...kept, 'hedgerow.db', 'key']);
});

it('a state with reserved disk space moves with all its data, and leaves no write-ahead log behind', () => {
  const { store } = must(openState(stores.directory));
  must(store.preallocate());
  must(store.putNotes({ last: 'write' }));
  store.close();
  expect(readdirSync(stores.directory)).toContain('hedgerow.db-wal');
  const moved = join(stores.directory, 'moved');
  must(moveState(stores.directory, moved));
  expect(readdirSync(stores.directory)).toEqual(['moved']);
  expect(must(stores.track(must(openState(moved)).store).notes(''))).toEqual(
    new Map([['last', 'write']]),
  );
});
