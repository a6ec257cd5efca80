import { readdirSync, statSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import { must } from '@hedgerow/core';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { createStore, databasePath } from './index.ts';
import { codeOf, contents, network, registerAt, TestStores } from './testStores.ts';

let stores: TestStores;
beforeEach(() => {
  stores = new TestStores();
});
afterEach(() => stores.end());

describe('a store', () => {
  it('gives back what it was created with', () => {
    must(createStore(stores.directory, contents));
    const store = stores.open();
    expect(store.identity).toEqual({
      member: contents.member,
      network,
      genesis: contents.genesis,
      psk: contents.psk,
      bootstrap: contents.bootstrap,
    });
    expect(store.storeId).toBe(contents.storeId);
    expect(must(store.loadRegister())).toEqual(contents.register);
    expect(must(store.loadUpdates())).toEqual(contents.updates);
    expect(readdirSync(stores.directory).filter((name) => name.endsWith('.new'))).toEqual([]);
    expect(statSync(databasePath(stores.directory)).mode & 0o777).toBe(0o600);
  });

  it('keeps both the register and the updates of one write across a restart', () => {
    must(createStore(stores.directory, contents));
    const store = stores.open();
    must(store.persist({ register: registerAt(2), updates: [new Uint8Array([8, 9])] }));
    must(store.appendUpdates([new Uint8Array([10])]));
    const again = stores.reopen(store);
    expect(must(again.loadRegister())).toEqual(registerAt(2));
    expect(must(again.loadUpdates()).map((u) => [...u])).toEqual([[7], [8, 9], [10]]);
  });

  it('is never created twice', () => {
    must(createStore(stores.directory, contents));
    expect(codeOf(createStore(stores.directory, { ...contents, register: registerAt(9) }))).toBe(
      'storage-exists',
    );
    expect(must(stores.open().loadRegister()).ballot.counter).toBe(1);
  });

  it('refuses a register with a lower ballot than the stored one', () => {
    must(createStore(stores.directory, contents));
    const store = stores.open();
    must(store.persist({ register: registerAt(5) }));
    expect(() => store.persist({ register: registerAt(4) })).toThrow(/went back/);
    expect(must(store.loadRegister()).ballot.counter).toBe(5);
  });

  it('reads an update by its number, even after a restart', () => {
    must(createStore(stores.directory, contents));
    const store = stores.open();
    const update = new Uint8Array([7, 8]);
    expect(store.numberOf(update)).toBe(undefined);
    must(store.appendUpdates([new Uint8Array([6]), update]));
    expect(must(store.readUpdate(store.numberOf(update) ?? 0))).toEqual(update);
    const again = stores.reopen(store);
    const loaded = must(again.loadUpdates()).at(-1) as Uint8Array;
    expect(must(again.readUpdate(again.numberOf(loaded) ?? 0))).toEqual(update);
    expect(must(again.readUpdate(1_000_000))).toBe(undefined);
  });

  it('keeps the latest checkpoint, and whether the updates were compacted since', () => {
    must(createStore(stores.directory, contents));
    let store = stores.open();
    expect(must(store.loadCheckpoint())).toBeUndefined();
    for (const bytes of [Uint8Array.of(1), Uint8Array.of(2, 2)]) {
      const before = must(store.loadUpdates());
      must(store.persistCheckpoint(bytes));
      store = stores.reopen(store);
      expect(must(store.loadCheckpoint())).toEqual({ bytes, isCompacted: false });
      expect(must(store.loadUpdates())).toEqual(before);
      must(store.compact([bytes]));
      store = stores.reopen(store);
      expect(must(store.loadCheckpoint())).toEqual({ bytes, isCompacted: true });
      expect(must(store.loadUpdates())).toEqual([bytes]);
    }
  });

  it('does not grow from checkpoint to checkpoint', () => {
    must(createStore(stores.directory, contents));
    const sizes = Array.from({ length: 8 }, (_, generation) => {
      const store = stores.open();
      must(store.appendUpdates(Array.from({ length: 500 }, () => new Uint8Array(600))));
      must(store.persistCheckpoint(new Uint8Array(100_000).fill(generation)));
      must(store.compact([new Uint8Array(5000)]));
      stores.close(store);
      return statSync(databasePath(stores.directory)).size;
    });
    expect(sizes.at(-1)).toBe(sizes[2]);
  });

  it('keeps notes across a restart, and lists them by prefix', () => {
    must(createStore(stores.directory, contents));
    const store = stores.open();
    must(store.putNotes({ 'published/a': '1', 'published/b': '2', publish: '3' }));
    must(store.putNotes({ 'published/a': undefined, 'published/c': '4' }));
    const again = stores.reopen(store);
    expect([...must(again.notes('published/'))]).toEqual([
      ['published/b', '2'],
      ['published/c', '4'],
    ]);
    expect(must(again.note('publish'))).toBe('3');
    expect(must(again.note('published/a'))).toBeUndefined();
  });

  it('keeps the register as readable JSON', () => {
    must(createStore(stores.directory, contents));
    const database = new DatabaseSync(databasePath(stores.directory), { readOnly: true });
    const row = database.prepare('SELECT value FROM register').get();
    database.close();
    expect(String(row?.['value'])).toContain('"prefix":"10.0.0.64/26"');
  });
});
