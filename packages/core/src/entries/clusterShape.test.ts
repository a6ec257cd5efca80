// Encoding and limits of admissions, revocations, votes, pool changes and dispute resolutions.
import { describe, expect, test } from 'vitest';
import { fakeSigner, fakeVerify } from '../crypto/index.ts';
import {
  signAdmission,
  signAuthorities,
  signProperties,
  signRevocation,
  signRuling,
} from './clusterEntry.ts';
import { decodeEntry, encodeEntry } from './entryCodec.ts';
import { checkEntry } from './entryShape.ts';
import { entryId, verifyEntry } from './idsAndSignatures.ts';
import { maxVersion } from './shapeFields.ts';
import type { AdmissionBody } from './types.ts';

const network = `sha256:${'0'.repeat(64)}`;
const signer = fakeSigner('ann');
const of = { network, member: 'bob', sequence: 1 };
const body: AdmissionBody = { ...of, role: 'member', salt: 'a'.repeat(32) };
const seen = (count: number) => Array.from({ length: count }, (_, at) => `192.0.2.${at}`);
const keys = (count: number) => Array.from({ length: count }, (_, at) => `k${10 + at}`);
const admission = signAdmission(signer, { ...body, nodeAddresses: seen(16) });
const revocation = signRevocation(signer, of);
const vote = signAuthorities(signer, { network, sequence: 2, authorities: keys(16) });
const prefixes = (count: number) => Array.from({ length: count }, (_, at) => `10.0.${at}.0/32`);
const pool = signProperties(signer, {
  network,
  pool: 'lan',
  sequence: 1,
  properties: { gateway: 'none', exclude: prefixes(64), routes: null, restMs: 0, quota: 100 },
});
const ids = (count: number) => Array.from({ length: count }, (_, at) => `${1000 + at}`.repeat(16));
const members = (count: number) => keys(count).map((key) => key.padEnd(52, 'x'));
const ruled = { network, sequence: 1, stands: ids(256), yields: members(90) };
const ruling = signRuling(signer, ruled);
const all = [signAdmission(signer, body), admission, revocation, vote, pool, ruling];

test.each(all)(
  'an entry of type $type round-trips through the codec, and verifies only for its writer',
  (entry) => {
    expect(decodeEntry(encodeEntry(entry))).toEqual({ ok: true, value: entry });
    expect(verifyEntry(entry, fakeVerify)).toBe(true);
    expect(verifyEntry({ ...entry, writer: 'eve' }, fakeVerify)).toBe(false);
    expect(entryId({ ...entry, writer: 'eve' })).not.toBe(entryId(entry));
  },
);

test('different entries have different ids, and a signature is not valid for another entry type', () => {
  expect(new Set(all.map(entryId)).size).toBe(6);
  const forged = { ...revocation, signature: signAdmission(signer, body).signature };
  expect(verifyEntry(forged, fakeVerify)).toBe(false);
});

describe('a malformed entry is refused', () => {
  test.each<[string, object, object]>([
    ['role', admission, { role: 'king' }],
    ['role', admission, { role: undefined }],
    ['salt', admission, { salt: 'A'.repeat(32) }],
    ['salt', admission, { salt: 'a'.repeat(31) }],
    ['sequence', admission, { sequence: maxVersion + 1 }],
    ['sequence', revocation, { sequence: 0 }],
    ['network', revocation, { network: 'here' }],
    ['member', revocation, { member: 'no spaces' }],
    ['node addresses', admission, { nodeAddresses: seen(17) }],
    ['node addresses', admission, { nodeAddresses: ['192.0.2.01'] }],
    ['unknown fields', admission, { notAfter: 1 }],
    ['unknown fields', revocation, { role: 'member' }],
    ['authorities', vote, { authorities: keys(17) }],
    ['at least one authority', vote, { authorities: [] }],
    ['sorted', vote, { authorities: ['b', 'a'] }],
    ['sorted', vote, { authorities: ['a', 'a'] }],
    ['name of a pool', pool, { pool: 'The LAN' }],
    ['unknown fields', pool, { member: 'bob' }],
    ['not a map', pool, { properties: ['quota'] }],
    ['no property', pool, { properties: {} }],
    ['unknown property', pool, { properties: { prefix: '10.0.0.0/8' } }],
    ['exclude', pool, { properties: { exclude: prefixes(65) } }],
    ['exclude', pool, { properties: { exclude: ['10.0.0.1/8'] } }],
    ['gateway', pool, { properties: { gateway: '10.0.0.01' } }],
    ['gateway', pool, { properties: { gateway: 'x'.repeat(4096) } }],
    ['routes', pool, { properties: { routes: 'host-gw' } }],
    ['restMs', pool, { properties: { restMs: 86_400_001 } }],
    ['quota', pool, { properties: { quota: 0 } }],
    ['1 to 256', ruling, { stands: ids(257) }],
    ['must uphold 1', ruling, { stands: [] }],
    ['valid records', ruling, { stands: ['ab'] }],
    ['sorted', ruling, { stands: ids(2).reverse() }],
    ['at most 128', ruling, { yields: Array.from({ length: 129 }, () => 'bob') }],
    ['sorted', ruling, { yields: ['bob', 'bob'] }],
  ])('with a message that contains "%s"', (reason, entry, change) => {
    const wrong = { ...entry, body: { ...(entry as typeof vote).body, ...change } };
    expect(checkEntry(wrong)).toMatchObject({
      ok: false,
      error: { message: expect.stringContaining(reason) },
    });
  });
});
