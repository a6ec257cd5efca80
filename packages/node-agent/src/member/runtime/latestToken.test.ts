import { ok } from '@hedgerow/core';
import { expect, it } from 'vitest';
import type { DecodedToken } from '../identity/token/index.ts';
import type { Store } from '../store/index.ts';
import { mergeTokenContacts } from './latestToken.ts';

it.each([
  ['an earlier', 4000, ['Kb']],
  ['the same', 5000, ['Kb', 'Kc']],
  ['a later', 6000, ['Kc']],
])(
  'merging a token made in %s second (%i ms) with the stored one leaves the contacts %j',
  (_, madeAtMs, named) => {
    const stored = { dial: ['/p2p/Kb'], named: ['Kb'], madeAtMs: 5000, expiresAtMs: 9000 };
    const store = { note: () => ok(JSON.stringify(stored)) } as unknown as Store;
    const invitation = { madeAtMs, expiresAtMs: 9000 };
    const token = {
      dial: ['/p2p/Kc'],
      signed: new Uint8Array(),
      invitation,
    } as unknown as DecodedToken;
    expect(mergeTokenContacts(store, token).named).toEqual(named);
  },
);
