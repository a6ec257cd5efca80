import { must } from '@hedgerow/core';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { createStore } from './index.ts';
import { contents, key, otherKey, TestStores } from './testStores.ts';

let stores: TestStores;
beforeEach(() => {
  stores = new TestStores();
  must(createStore(stores.directory, contents));
});
afterEach(() => stores.end());

const token = { id: 'token', invitation: new Uint8Array([1, 2]) };

it('tokens, their uses and their revocations survive a restart', () => {
  const store = stores.open();
  must(store.recordToken(token));
  must(store.recordToken(token, key.member));
  must(store.recordToken({ id: 'other', invitation: new Uint8Array([3]) }, otherKey.member));
  expect(must(store.revokeToken('other'))).toBe(true);
  expect(must(store.revokeToken('none'))).toBe(false);
  expect(must(stores.reopen(store).tokens())).toEqual([
    { id: 'other', invitation: new Uint8Array([3]), isRevoked: true, members: [otherKey.member] },
    { ...token, isRevoked: false, members: [key.member] },
  ]);
});

it('a repeated join counts as one use of a token, and a further use does not undo its revocation', () => {
  const store = stores.open();
  for (const member of [key.member, key.member, otherKey.member]) {
    must(store.recordToken(token, member));
    must(store.revokeToken(token.id));
  }
  expect(must(store.tokens())).toEqual([
    { ...token, isRevoked: true, members: [key.member, otherKey.member].sort() },
  ]);
});
