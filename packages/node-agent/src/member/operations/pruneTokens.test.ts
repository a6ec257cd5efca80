import { must } from '@hedgerow/core';
import { expect, it, onTestFinished } from 'vitest';
import { createKey, signerOf } from '../identity/keys/index.ts';
import { invite, type TokenOptions } from '../identity/token/index.ts';
import { createStore } from '../store/index.ts';
import { contents, key, network, TestStores } from '../store/testStores.ts';
import { pruneTokens } from './tokens.ts';

const dayMs = 86_400_000;

it("pruning drops a token's records only if that cannot make the token usable again", () => {
  const stores = new TestStores();
  onTestFinished(() => stores.end());
  must(createStore(stores.directory, contents));
  const store = stores.open();
  const issuer = { network, signer: signerOf(key), counter: key.member, nowMs: dayMs };
  const note = (id: string, request: TokenOptions, ...members: readonly string[]): void => {
    const token = {
      id,
      invitation: invite(issuer, createKey().member, { ttlMs: dayMs, ...request }),
    };
    for (const member of [undefined, ...members]) must(store.recordToken(token, member));
  };
  note('counted', { uses: 1 }, 'retired');
  note('living', { uses: 2 }, 'here', 'retired');
  note('revoked', {});
  note('unlimited', {}, 'here', 'retired');
  note('unused', {});
  must(store.revokeToken('revoked'));
  const onDay = (day: number): readonly string[] => {
    must(pruneTokens(store, (member) => member === 'retired', day * dayMs));
    return must(store.tokens()).map(({ id, members }) => [id, ...members].join(' '));
  };
  const lasting = ['living here retired', 'revoked', 'unlimited here'];
  expect(onDay(31)).toEqual(['counted retired', ...lasting, 'unused']);
  expect(onDay(33)).toEqual(lasting);
});
