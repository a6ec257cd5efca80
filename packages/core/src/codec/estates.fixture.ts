// fast-check generators of estates and their changes, for tests of the wire and disk encodings.
import * as fc from 'fast-check';
import { toHex } from '../crypto/index.ts';
import type { RecordKind, SignedRecord } from '../entries/types.ts';
import type { Change } from '../estate/changes.ts';
import { escapeName } from '../estate/durable.ts';
import type { Estate, GuardianSet, Holding, OutboxEntry } from '../estate/types.ts';
import type { Cell } from '../register/index.ts';
import { seedBallot } from '../register/index.ts';

const base58 = '123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz';
export const member = fc
  .string({ unit: fc.constantFrom(...base58), minLength: 44, maxLength: 44 })
  .map((tail) => `12D3KooW${tail}`);
/** Half of the hashes look like numbers, which random ones do too seldom. */
export const hash = fc.oneof(
  fc.uint8Array({ minLength: 32, maxLength: 32 }).map(toHex),
  fc.bigInt(0n, 10n ** 64n - 1n).map((number) => String(number).padStart(64, '0')),
);
const syntaxFragment = fc.constantFrom(
  ...`:,[]{}"'\\%_ \n\0\ufeff`,
  '1e3',
  '007',
  '9007199254740993',
  '__proto__',
  '{"base64":""}',
);
/** Any valid Unicode, and often text that looks like JSON, SQL or a number. */
export const text = fc.oneof(fc.string({ unit: 'binary' }), fc.string({ unit: syntaxFragment }));
export const signature = fc.uint8Array({ minLength: 64, maxLength: 64 });
export const counter = fc.maxSafeNat();
const version = fc.integer({ min: 1, max: 2 ** 48 });
const pool = fc.constantFrom('default', 'v6', '1234567890123456');
const prefix = fc.constantFrom('10.0.0.0/16', '10.1.2.0/26', 'fd00::/64', 'fd00:1::40/122');
const generation = fc.integer({ min: 1, max: 2 ** 48 });
const isTrue = fc.constant(true as const);
export const guardian = fc.record({ member, store: hash.map((hex) => hex.slice(0, 32)) });
export const guardianSet: fc.Arbitrary<GuardianSet> = fc.record({
  epoch: counter,
  members: fc.array(guardian, { maxLength: 6 }),
});
export const ballot = fc.oneof(
  fc.constant(seedBallot),
  fc.record({
    counter: fc.maxSafeNat().map((each) => each % 2 ** 48),
    proposer: member,
    bootNonce: hash,
  }),
);

function recordOfKind(...kinds: readonly RecordKind[]): fc.Arbitrary<SignedRecord> {
  return fc.record(
    {
      type: fc.constant('ownership' as const),
      body: fc.record({
        network: hash.map((hex) => `sha256:${hex}`),
        pool,
        prefix,
        version,
        owner: member,
        predecessors: fc.uniqueArray(hash, { minLength: 1, maxLength: 3 }).map((ids) => ids.sort()),
        kind: fc.constantFrom(...kinds),
      }),
      writer: member,
      signature,
      certificate: fc.uint8Array({ maxLength: 300 }),
    },
    { requiredKeys: ['type', 'body', 'writer', 'signature'] },
  );
}

const grantFields = { to: member, counter, record: recordOfKind('grant', 'reclaim', 'take-back') };
const promisedTo = fc.record({ member, id: hash });
const holding: fc.Arbitrary<Holding> = fc.record(
  {
    pool,
    prefix,
    version,
    record: hash,
    use: fc.constantFrom('reserve', 'committed', 'resting'),
    durableKeys: fc.constantFrom(
      '0123456789av:0',
      '0123456789av:3f vvvvvvvvvvvv-2:1000000000000000',
    ),
    durableNames: fc.array(text.map(escapeName), { maxLength: 2 }).map((names) => names.join(' ')),
    promisedTo,
  },
  { requiredKeys: ['pool', 'prefix', 'version', 'record', 'use'] },
);
const outboxEntry: fc.Arbitrary<OutboxEntry> = fc.record(
  { ...grantFields, rest: isTrue, generation, promisedTo },
  { requiredKeys: ['to', 'counter', 'record'] },
);
const poolAdditionRecord = fc
  .tuple(recordOfKind('pool'), hash)
  .map(([record, adds]): SignedRecord => ({ ...record, body: { ...record.body, adds } }));
/** Generates estates with their keys in any order, because the hash of an estate must not depend on it. */
export const estate: fc.Arbitrary<Estate> = fc.record(
  {
    sealed: isTrue,
    floor: generation,
    durableSerial: counter,
    generations: fc.dictionary(member, fc.record({ floor: counter, last: counter }), {
      maxKeys: 2,
      noNullPrototype: true,
    }),
    shut: fc.array(member, { minLength: 1, maxLength: 2 }),
    unpublished: fc.array(fc.oneof(recordOfKind('reclaim'), poolAdditionRecord), {
      minLength: 1,
      maxLength: 2,
    }),
    bootNonce: fc.oneof(hash, fc.constant('')),
    guardians: guardianSet,
    outbox: fc.array(outboxEntry, { maxLength: 3 }),
    in: fc.dictionary(member, counter, { maxKeys: 4, noNullPrototype: true }),
    out: fc.dictionary(member, counter, { maxKeys: 4, noNullPrototype: true }),
    holdings: fc.array(holding, { maxLength: 4 }),
    member,
  },
  { requiredKeys: ['bootNonce', 'guardians', 'outbox', 'in', 'out', 'holdings', 'member'] },
);
export const mark = fc.oneof(
  fc.constant(''),
  hash.map((nonce) => `${nonce}/7`),
);
export const cell: fc.Arbitrary<Cell<Estate>> = fc.record(
  { version: counter, mark, value: estate, next: guardianSet },
  { requiredKeys: ['version', 'mark', 'value'] },
);

const binding = {
  pool,
  block: prefix,
  key: hash.map((text) => text.slice(0, 12)),
  offset: fc.nat().map((at) => at.toString(16)),
};

export const changes: Record<Change['kind'], fc.Arbitrary<Change>> = {
  boot: fc.record({ kind: fc.constant('boot'), bootNonce: hash }),
  commit: fc.record({ kind: fc.constant('commit'), pool, block: prefix }),
  release: fc.record({ kind: fc.constant('release'), pool, block: prefix }),
  promise: fc.record({ kind: fc.constant('promise'), pool, block: prefix, promisedTo }),
  cancelPromise: fc.record({
    kind: fc.constant('cancelPromise'),
    pool,
    block: prefix,
    promisedTo,
    rest: isTrue,
  }),
  bindDurable: fc.record({ kind: fc.constant('bindDurable'), ...binding }),
  nameDurable: fc.record({
    kind: fc.constant('nameDurable'),
    ...binding,
    durableName: fc.constant('a%20b'),
  }),
  unbindDurable: fc.record({ kind: fc.constant('unbindDurable'), ...binding }),
  yield: fc.record({ kind: fc.constant('yield'), pool, prefix }),
  grant: fc.record(
    { kind: fc.constant('grant'), ...grantFields, generation, promisedTo },
    { requiredKeys: ['kind', 'to', 'counter', 'record'] },
  ),
  accept: fc.record(
    {
      kind: fc.constant('accept'),
      from: member,
      counter,
      record: recordOfKind('grant'),
      rest: isTrue,
      generation,
      promisedTo,
    },
    { requiredKeys: ['kind', 'from', 'counter', 'record'] },
  ),
  acknowledged: fc.record({ kind: fc.constant('acknowledged'), to: member, counter }),
  addPool: fc.record({ kind: fc.constant('addPool'), record: poolAdditionRecord }),
  coalesce: fc.record({ kind: fc.constant('coalesce'), record: recordOfKind('coalesce') }),
  reclaim: heirChange('reclaim'),
  seal: heirChange('seal'),
  takeBack: fc.record(
    {
      kind: fc.constant('takeBack'),
      ...grantFields,
      onward: fc.record({ ...grantFields, generation }),
    },
    { requiredKeys: ['kind', 'to', 'counter', 'record'] },
  ),
  rested: fc.record({ kind: fc.constant('rested'), pool, prefix }),
  prune: fc.record({ kind: fc.constant('prune'), member }),
  dropCounter: fc.record({ kind: fc.constant('dropCounter'), member }),
  shut: fc.record({ kind: fc.constant('shut'), member }),
  inherit: fc.record(
    {
      kind: fc.constant('inherit'),
      from: member,
      counter,
      records: fc.array(recordOfKind('reclaim'), { minLength: 1, maxLength: 2 }),
      rest: isTrue,
    },
    { requiredKeys: ['kind', 'from', 'counter', 'records'] },
  ),
  published: fc.record({
    kind: fc.constant('published'),
    records: fc.array(hash, { maxLength: 2 }),
  }),
};
export const change = fc.oneof(...Object.values(changes));

function heirChange(kind: 'reclaim' | 'seal'): fc.Arbitrary<Change> {
  const records = fc.array(recordOfKind('reclaim'), { maxLength: 2 });
  return fc.record(
    { kind: fc.constant(kind), to: member, counter, records, generation },
    { requiredKeys: ['kind', 'to', 'counter', 'records'] },
  );
}
