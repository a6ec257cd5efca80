import { encode } from 'cborg';
import { expect, test, vi } from 'vitest';
import { fakeSigner, fakeVerify, type Signer } from '../crypto/index.ts';
import { encodeEntry, entryId, type SignedEntry } from '../entries/index.ts';
import { must } from '../result.ts';
import { clientIdOf, decodeEnvelope, positionKey, wrapInEnvelope } from './envelope.ts';
import { announcement, grant, network, proof } from './fixtures.ts';
import { decodeStoredItem, validateUpdate } from './validation.ts';
import { decodeUpdate, encodeUpdate, type YjsItem } from './wire.ts';

const rules = { network, verify: fakeVerify };
const elsewhere = `sha256:${'11'.repeat(32)}`;

interface Lie {
  readonly entry?: SignedEntry;
  readonly signer?: Signer;
  readonly client?: number;
  readonly clock?: number;
  readonly id?: string;
  readonly network?: string;
  readonly payload?: Uint8Array;
}

/** The update that `a` publishes for an entry, with the given fields falsified. */
function update(
  lie: Lie = {},
  after: (struct: YjsItem) => YjsItem = (struct) => struct,
): Uint8Array {
  const entry = lie.entry ?? grant(1);
  const signer = lie.signer ?? fakeSigner('a');
  const client = lie.client ?? clientIdOf('a', 'store');
  const place = { client, clock: lie.clock ?? 0, id: lie.id ?? entryId(entry) };
  const payload = lie.payload ?? encodeEntry(entry);
  const value = wrapInEnvelope(lie.network ?? network, signer, 'store', place, payload);
  return encodeUpdate([after({ client, clock: place.clock, key: positionKey(place), value })]);
}

/** The value with a longer CBOR header than it needs: 0x98 0x04 is a list of four, as 0x84 is. */
function longer({ value, ...rest }: YjsItem): YjsItem {
  return { ...rest, value: Uint8Array.of(0x98, 4, ...value.subarray(1)) };
}

test.each([grant(1), announcement('b', 1), proof(0, 'c')])(
  'a valid update passes validation and yields its entry',
  (entry) => {
    const id = entryId(entry);
    const place = { client: clientIdOf('a', 'store'), publisher: 'a', clock: 0, id, entry };
    expect(validateUpdate(update({ entry }), rules)).toMatchObject({ ok: true, value: [place] });
  },
);

test('a valid update may omit its map key, which is derived from its content', () => {
  const keyless = update({}, (struct) => ({ ...struct, key: '' }));
  expect(validateUpdate(keyless, rules)).toEqual(validateUpdate(update(), rules));
});

const proven = proof(0) as Extract<SignedEntry, { type: 'register' }>;
const forged = { ...grant(1), signature: new Uint8Array(64) };

test('an entry that an update repeats is verified once, but a copy with another signature is verified too', () => {
  const both = (second: SignedEntry): Uint8Array =>
    encodeUpdate(
      [update(), update({ entry: second, clock: 1 })].flatMap((each) => must(decodeUpdate(each))),
    );
  const verify = vi.fn(fakeVerify);
  expect(validateUpdate(both(grant(1)), { network, verify }).ok).toBe(true);
  // Two envelopes and one entry.
  expect(verify).toHaveBeenCalledTimes(3);
  expect(validateUpdate(both(forged), rules)).toMatchObject({
    error: { message: expect.stringContaining('not signed by its writer') },
  });
});

const foreign = { ...announcement('a', 1) } as Extract<SignedEntry, { type: 'member' }>;
const lies: Readonly<Record<string, readonly [says: string, update: Uint8Array]>> = {
  "an entry in another member's log": [
    'not published at this position',
    update({ signer: fakeSigner('b') }),
  ],
  'an entry in an unknown log': ['not published at this position', update({ client: 5 })],
  'an envelope signed for another cluster': [
    'not published at this position',
    update({ network: elsewhere }),
  ],
  'an entry moved to another clock': [
    'not published at this position',
    update({}, (struct) => ({ ...struct, clock: 1, key: '' })),
  ],
  'an entry moved to another clock with its old key': [
    'key that is not its own',
    update({}, (struct) => ({ ...struct, clock: 1 })),
  ],
  'an entry moved to another key': [
    'key that is not its own',
    update({}, (struct) => ({ ...struct, key: struct.key.replace(/^./, 'x') })),
  ],
  'a key of another entry': ['key that is not its own', update({ id: entryId(grant(2)) })],
  'an entry with an invalid signature': ['not signed by its writer', update({ entry: forged })],
  'an entry of another cluster': [
    'to another cluster',
    update({ entry: { ...foreign, body: { ...foreign.body, network: elsewhere } } }),
  ],
  'a proof with an invalid signature': [
    'not signed by its writer',
    update({ entry: { ...proven, writer: 'b' } }),
  ],
  'a proof of another cluster': [
    'to another cluster',
    update({ entry: { ...proven, body: { ...proven.body, network: elsewhere } } }),
  ],
  'a proof of another owner': [
    'not signed by its writer',
    update({ entry: { ...proven, body: { ...proven.body, owner: 'b' } } }),
  ],
  'a proof under the id of another': [
    'key that is not its own',
    update({ entry: proven, id: entryId(proof(1)) }),
  ],
  'an entry that is not CBOR': ['cannot be read', update({ payload: Uint8Array.of(0xff) })],
  'an entry with unknown fields': [
    'cannot be read',
    update({ payload: encode({ ...grant(1), extra: 1 }) }),
  ],
  'an envelope in another encoding': ['malformed envelope', update({}, longer)],
  'an envelope nested 8,000 deep': [
    'malformed envelope',
    update({}, (struct) => ({ ...struct, value: new Uint8Array(8000).fill(0x81) })),
  ],
  'an entry nested 8,000 deep': [
    'cannot be read',
    update({ payload: new Uint8Array(8000).fill(0x81) }),
  ],
  'a value that is not an envelope': [
    'malformed',
    update({}, (struct) => ({ ...struct, value: encode([1, 2, 3, 4]) })),
  ],
};

test.each(Object.entries(lies))('%s is refused', (_, [says, bytes]) => {
  const message = expect.stringContaining(says);
  expect(validateUpdate(bytes, rules)).toMatchObject({
    ok: false,
    error: { code: 'invalid', message },
  });
});

test('one invalid entry causes the whole update to be refused', () => {
  const bad = update({ client: 5 });
  const good = update();
  const both = Uint8Array.of(2, ...good.subarray(1, -1), ...bad.subarray(1, -1), 0);
  expect(validateUpdate(good, rules).ok).toBe(true);
  expect(validateUpdate(both, rules)).toMatchObject({ ok: false, error: { code: 'invalid' } });
});

test('stored entries are read without signature checks, but are refused with the key of another position', () => {
  const id = entryId(grant(1));
  const place = { client: 5, clock: 3, id };
  const value = wrapInEnvelope(network, fakeSigner('a'), 'store', place, encodeEntry(grant(1)));
  const struct = { client: 5, clock: 3, key: positionKey(place), value };
  const opened = { ...place, publisher: 'a', entry: grant(1) };
  const bytes = struct.key.length + value.length;
  expect(decodeStoredItem(struct)).toEqual({ ok: true, value: { ...opened, bytes } });
  expect(decodeStoredItem({ ...struct, clock: 4 })).toMatchObject({ ok: false });
  expect(decodeStoredItem({ ...struct, value: new Uint8Array(9) })).toMatchObject({ ok: false });
});

test('the client ids of logs have 53 bits, and differ by member and by store', () => {
  const ids = ['a', 'b'].flatMap((member) => ['s', 't'].map((store) => clientIdOf(member, store)));
  expect(new Set(ids).size).toBe(4);
  const many = Array.from({ length: 2000 }, (_, n) => clientIdOf(`m${n}`, 's'));
  expect(many.every((id) => Number.isSafeInteger(id) && id >= 0)).toBe(true);
  expect(Math.max(...many)).toBeGreaterThan(2 ** 52.9);
  expect(Math.min(...many)).toBeLessThan(2 ** 46);
});

test('an envelope round-trips, even from the middle of a larger buffer', () => {
  const place = { client: 1, clock: 0, id: 'ab'.repeat(32) };
  const payload = Uint8Array.of(1, 2, 3);
  const value = wrapInEnvelope(network, fakeSigner('a'), 'store', place, payload);
  const inside = Uint8Array.of(9, ...value, 9).subarray(1, -1);
  expect(decodeEnvelope(inside)).toMatchObject({ publisher: 'a', storeId: 'store', payload });
});
