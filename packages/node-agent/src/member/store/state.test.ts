// The directory of a member: its key and its store belong together.
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  renameSync,
  statSync,
  symlinkSync,
  unlinkSync,
} from 'node:fs';
import { join } from 'node:path';
import { must } from '@hedgerow/core';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { createState, databasePath, keyPath, openState } from './index.ts';
import { moveState } from './moveState.ts';
import { keyForNewMember, prepareKey } from './state.ts';
import { codeOf, contents, key, otherKey, TestStores } from './testStores.ts';

let stores: TestStores;
beforeEach(() => {
  stores = new TestStores();
});
afterEach(() => stores.end());

describe('the state directory of a member', () => {
  let state = '';
  beforeEach(() => {
    state = join(stores.directory, 'state');
  });

  function openedState(): ReturnType<typeof openState> {
    const result = openState(state);
    if (result.ok) stores.track(result.value.store);
    return result;
  }

  it("does not reuse a former member's identity from a prepared key that a crash left", () => {
    must(prepareKey(state, key));
    expect(codeOf(openedState())).toBe('state-missing');
    must(createState(state, must(keyForNewMember(state)), contents));
    must(moveState(state, join(stores.directory, 'retired')));
    expect(must(keyForNewMember(state)).member).not.toBe(key.member);
  });

  it('is created only once, with mode 0700, and can be reopened', () => {
    must(createState(state, key, contents));
    expect(statSync(state).mode & 0o777).toBe(0o700);
    expect(codeOf(createState(state, otherKey, { ...contents, member: otherKey.member }))).toBe(
      'state-used',
    );
    const { key: loaded, store } = must(openedState());
    expect(loaded.member).toBe(key.member);
    expect(store.identity.member).toBe(key.member);
    expect(readdirSync(state).filter((name) => name.endsWith('.new'))).toEqual([]);
  });

  it('that does not exist is refused with advice to run init', () => {
    expect(codeOf(openedState())).toBe('state-missing');
    mkdirSync(state, { mode: 0o700 });
    const refused = openedState();
    expect(codeOf(refused)).toBe('state-missing');
    expect(refused).toMatchObject({ error: { message: expect.stringContaining('hedgerow init') } });
  });

  it('with a key and no database is reported as lost, and is not initialized again', () => {
    must(createState(state, key, contents));
    unlinkSync(databasePath(state));
    expect(codeOf(openedState())).toBe('state-lost');
    expect(codeOf(createState(state, key, contents))).toBe('state-used');
    expect(existsSync(databasePath(state))).toBe(false);
  });

  it('with a database and no key is reported as lost', () => {
    must(createState(state, key, contents));
    unlinkSync(keyPath(state));
    expect(codeOf(openedState())).toBe('state-lost');
  });

  it('with the key of another member is refused', () => {
    must(createState(state, key, contents));
    const other = join(stores.directory, 'other');
    must(createState(other, otherKey, { ...contents, member: otherKey.member }));
    renameSync(keyPath(other), keyPath(state));
    expect(codeOf(openedState())).toBe('state-mixed');
  });

  it('is completed after a crash between the writes of its database and its key', () => {
    must(createState(state, key, contents));
    renameSync(keyPath(state), join(state, `key.${key.member}.new`));
    expect(must(openedState()).key.member).toBe(key.member);
    expect(existsSync(keyPath(state))).toBe(true);
  });

  it('gets mode 0700 if it is created in an empty directory that others can read', () => {
    mkdirSync(state, { mode: 0o755 });
    chmodSync(state, 0o755);
    must(createState(state, key, contents));
    expect(statSync(state).mode & 0o777).toBe(0o700);
  });

  it('is refused if others can access it, its owner cannot write to it, or it is not a directory', () => {
    must(createState(state, key, contents));
    for (const [mode, code] of [
      [0o755, 'state-permissions'],
      [0o701, 'state-permissions'],
      [0o500, 'state-unwritable'],
    ] as const) {
      chmodSync(state, mode);
      expect(codeOf(openedState())).toBe(code);
    }
    expect(openedState()).toMatchObject({
      error: { message: expect.stringContaining(`chmod 700 ${state}`) },
    });
    chmodSync(state, 0o700);
    const link = join(stores.directory, 'link');
    symlinkSync(state, link);
    expect(must(openState(link)).store.close()).toBeUndefined();
    expect(codeOf(openState(keyPath(state)))).toBe('state-io');
  });
});
