// The database returns every legal id, name and value as it was written. The simulator cannot show that, because it has a disk of its own.
import { must } from '@hedgerow/core';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import * as legal from '../../packages/core/src/codec/estates.fixture.ts';
import {
  headFields,
  justification,
  proof,
} from '../../packages/core/src/codec/messages.fixture.ts';
import {
  createStore,
  type NewStoreContents,
  type Store,
} from '../../packages/node-agent/src/member/store/index.ts';
import {
  contents,
  persistNames,
  TestStores,
} from '../../packages/node-agent/src/member/store/testStores.ts';

/** Each run creates a database, so the runs are few and have many rows. */
const runs = { numRuns: 20 };
const many = { minLength: 5, maxLength: 10 };

const bytes = fc.uint8Array({ minLength: 1 });
const rows = fc.uniqueArray(
  fc.tuple(
    legal.text.filter((key) => key !== ''),
    legal.text,
  ),
  {
    ...many,
    selector: ([key]) => key,
  },
);
const acceptor = fc.record(
  {
    owner: legal.member,
    guardian: legal.guardian,
    set: legal.guardianSet,
    previous: legal.guardianSet,
    ready: fc.boolean(),
    promised: legal.ballot,
    accepted: fc.record(
      { ...headFields, cell: legal.cell, grounds: justification },
      { requiredKeys: ['ballot', 'digest', 'signature', 'cell'] },
    ),
    abstains: legal.text,
    frozen: proof,
  },
  { requiredKeys: ['owner', 'guardian', 'set', 'previous', 'ready', 'promised'] },
);

interface RoundTrip<Value> {
  readonly create?: (value: Value) => Partial<NewStoreContents>;
  readonly write?: (store: Store, value: Value) => unknown;
  readonly check: (store: Store, value: Value) => void;
}

/** Writes each generated value into a new database, and checks it after reopening that. */
function roundTrip<Value>(values: fc.Arbitrary<Value>, trip: RoundTrip<Value>): Promise<void> {
  const property = fc.property(values, async (value) => {
    const stores = new TestStores();
    try {
      must(createStore(stores.directory, { ...contents, ...trip.create?.(value) }));
      const store = stores.open();
      await trip.write?.(store, value);
      trip.check(stores.reopen(store), value);
    } finally {
      stores.end();
    }
  });
  return fc.assert(property, runs);
}

it("the database reads back a member's identity, register and updates as they were written", () => {
  const identity = fc.record({
    member: legal.member,
    network: legal.hash.map((hex) => `sha256:${hex}`),
    genesis: bytes,
    psk: fc.uint8Array({ minLength: 32, maxLength: 32 }),
    bootstrap: fc.array(legal.text),
  });
  const register = fc.record({ ballot: legal.ballot, estate: legal.estate });
  const storeId = legal.hash.map((hex) => hex.slice(0, 16));
  return roundTrip(fc.record({ identity, register, storeId, updates: fc.array(bytes) }), {
    create: ({ identity, ...rest }) => ({ ...identity, ...rest }),
    check({ identity, storeId, loadRegister, loadUpdates }, written) {
      const [register, updates] = [must(loadRegister()), must(loadUpdates())];
      expect({ identity, storeId, register, updates }).toEqual(written);
    },
  });
});

it('the database reads back the registers of other members as they were written', () =>
  roundTrip(fc.uniqueArray(acceptor, { ...many, selector: ({ owner }) => owner }), {
    write(store, records) {
      for (const record of records) must(store.persistAcceptor(record));
    },
    check(store, records) {
      const sorted = records.toSorted((one, other) => (one.owner < other.owner ? -1 : 1));
      expect(must(store.loadAcceptors())).toEqual(sorted);
    },
  }));

it('the database reads back notes and the rows of the name log as they were written', () =>
  roundTrip(rows, {
    async write(store, entries) {
      must(store.putNotes(Object.fromEntries(entries)));
      must(await persistNames(store, Object.fromEntries(entries)));
    },
    check(store, entries) {
      expect(must(store.notes(''))).toEqual(new Map(entries));
      for (const [name, value] of entries) expect(must(store.note(name))).toBe(value);
      expect(new Map(must(store.loadNameLog('', many.maxLength)))).toEqual(new Map(entries));
    },
  }));

it('the database reads back a checkpoint and a token as they were written', () =>
  roundTrip(fc.record({ base: bytes, id: legal.member, invitation: bytes, user: legal.member }), {
    write(store, { base, user, ...token }) {
      must(store.persistCheckpoint(base));
      must(store.recordToken(token, user));
    },
    check(store, { base, user, ...token }) {
      expect(must(store.loadCheckpoint())?.bytes).toEqual(base);
      expect(must(store.tokens())).toEqual([{ ...token, isRevoked: false, members: [user] }]);
    },
  }));
