// Entries at each limit are accepted, those just beyond it are refused, and each has only one encoding.
import { encode } from 'cborg';
import { describe, expect, test } from 'vitest';
import { concat, utf8 } from '../crypto/bytes.ts';
import { fakeSigner, fakeVerify } from '../crypto/index.ts';
import { decodeEntry, encodeEntry, maxEntryBytes } from './entryCodec.ts';
import { checkEntry, maxAnnounced, maxCertificateBytes, maxPredecessors } from './entryShape.ts';
import { maxHostPrefixes } from './hostPrefixes.ts';
import {
  canonicalMemberBytes,
  canonicalRecordBytes,
  entryId,
  memberEntryId,
  memberSigningBytes,
  recordSigningBytes,
  signMember,
  signRecord,
  verifyEntry,
} from './idsAndSignatures.ts';
import { maxVersion } from './shapeFields.ts';
import type { MemberBody, RecordBody } from './types.ts';

const network = `sha256:${'0'.repeat(64)}`;
const ids = Array.from({ length: 17 }, (_, i) => `${i + 10}`.repeat(32));
const body: RecordBody = {
  network,
  pool: 'default',
  prefix: '10.0.0.0/24',
  version: 3,
  owner: 'bob',
  predecessors: [ids[0] as string],
  kind: 'grant',
};
const memberBody: MemberBody = {
  network,
  member: 'ann',
  sequence: 1,
  name: 'node-a',
  zone: 'zone-1',
  store: 's1',
  nodeAddresses: ['192.0.2.1'],
  dial: ['/ip4/192.0.2.1/tcp/4001'],
};
const record = signRecord(fakeSigner('ann'), body);
const member = signMember(fakeSigner('ann'), memberBody);

const withBody = (change: object): unknown => ({ ...record, body: { ...body, ...change } });
const announced = (change: object): unknown => ({ ...member, body: { ...memberBody, ...change } });

/** Returns `count` non-adjacent addresses. */
function scattered(count: number): readonly string[] {
  return Array.from({ length: count }, (_, i) => `192.0.2.${2 * i + 1}/32`);
}

describe('entry validation', () => {
  test.each<[string, unknown]>([
    ['predecessors', withBody({ predecessors: ids.slice(0, maxPredecessors) })],
    ['version', withBody({ version: maxVersion })],
    ['first version', withBody({ version: 1 })],
    ['pool', withBody({ pool: 'p'.repeat(63) })],
    ['owner', withBody({ owner: 'o'.repeat(128) })],
    ['certificate', { ...record, certificate: new Uint8Array(maxCertificateBytes) }],
    ['zone', announced({ zone: 'z'.repeat(63) })],
    ['no zone and no name', announced({ zone: '', name: '' })],
    ['name', announced({ name: 'n'.repeat(253) })],
    ['dial', announced({ dial: Array.from({ length: maxAnnounced }, () => 'd'.repeat(256)) })],
    [
      'node addresses',
      announced({
        nodeAddresses: Array.from({ length: maxAnnounced }, (_, i) => `2001:db8::${i + 1}`),
      }),
    ],
    ['addresses in pools', announced({ inPools: ['192.0.2.0/24'] })],
    ['prefixes in pools', announced({ inPools: scattered(maxHostPrefixes) })],
    ['tunnel key', announced({ tunnelKey: `${'a'.repeat(42)}A=` })],
    ['long address', announced({ nodeAddresses: ['2001:db8:aaaa:bbbb:cccc:dddd:eeee:ffff'] })],
    ['long prefix', withBody({ prefix: '2001:db8:aaaa:bbbb:cccc:dddd:eeee:ffff/128' })],
  ])('accepts a field at its limit: %s', (_, entry) => {
    expect(checkEntry(entry)).toEqual({ ok: true, value: entry });
  });

  test.each(['genesis'])('allows no predecessor in a %s record', (kind) => {
    expect(checkEntry(withBody({ kind, predecessors: [] })).ok).toBe(true);
    expect(checkEntry(withBody({ kind })).ok).toBe(false);
  });

  test('requires `adds` in a record that adds a pool, and forbids it in others', () => {
    const [adds] = ids;
    expect(checkEntry(withBody({ kind: 'pool', adds })).ok).toBe(true);
    expect(checkEntry(withBody({ kind: 'pool', adds, predecessors: [] })).ok).toBe(false);
    expect(checkEntry(withBody({ kind: 'pool', adds: 'more' })).ok).toBe(false);
    expect(checkEntry(withBody({ kind: 'pool' })).ok).toBe(false);
    for (const kind of ['grant', 'genesis'])
      expect(checkEntry(withBody({ kind, adds })).ok).toBe(false);
  });

  test.each(['grant', 'coalesce', 'reclaim', 'take-back'])(
    'requires a predecessor in a %s record',
    (kind) => {
      expect(checkEntry(withBody({ kind })).ok).toBe(true);
      expect(checkEntry(withBody({ kind, predecessors: [] })).ok).toBe(false);
    },
  );
});

describe('an entry with an invalid or oversized field', () => {
  test.each<[string, unknown]>([
    ['not a map', null],
    ['not a map', 'text'],
    ['missing or unknown', { ...record, body: null }],
    ['missing or unknown', { ...member, body: [] }],
    ['missing or unknown', announced({ more: 1 })],
    ['missing or unknown', { ...member, body: { ...memberBody, zone: undefined, extra: 1 } }],
    ['missing or unknown', { ...record, body: renamed(body, 'pool', 'pools') }],
    ['network is not', withBody({ network: `x${network}` })],
    ['network is not', withBody({ network: `${network}0` })],
    ['network is not', announced({ network: 'sha256:' })],
    ['pool is not', withBody({ pool: 'p'.repeat(64) })],
    ['pool is not', withBody({ pool: 7 })],
    ['owner is not', withBody({ owner: ['bob'] })],
    ['CIDR', withBody({ prefix: 10 })],
    ['CIDR', withBody({ prefix: ['10.0.0.0/24'] })],
    ['CIDR', withBody({ prefix: `10.0.0.0/${'0'.repeat(60)}` })],
    ['known kind', withBody({ kind: ['grant'] })],
    ['not a list', withBody({ predecessors: 'none' })],
    ['not a list', withBody({ predecessors: { length: 1 } })],
    ['not a record id', withBody({ predecessors: [`0${ids[0]}`] })],
    ['not a record id', withBody({ predecessors: [`${ids[0]}0`] })],
    ['not a record id', withBody({ predecessors: [7] })],
    ['certificate is not', { ...record, certificate: 'votes' }],
    ['2^48', announced({ sequence: maxVersion + 1 })],
    ['node addresses', announced({ nodeAddresses: ['192.0.2.1', 'host'] })],
    ['node addresses', announced({ nodeAddresses: 'host' })],
    ['node addresses', announced({ nodeAddresses: [`${'0'.repeat(46)}`] })],
    ['node addresses', announced({ nodeAddresses: Array.from({ length: 65 }, () => '192.0.2.1') })],
    ['dial', announced({ dial: ['/ip4/192.0.2.1', ''] })],
    ['dial', announced({ dial: ['two words'] })],
    ['dial', announced({ dial: [' /ip4'] })],
    ['dial', announced({ dial: ['/ip4', 7] })],
    ['dial', announced({ dial: ['d'.repeat(257)] })],
    ['addresses in pools', announced({ inPools: ['192.0.2.0/23'] })],
    ['addresses in pools', announced({ inPools: ['192.0.2.0/24', '198.51.100.1/32'] })],
    ['addresses in pools', announced({ inPools: ['::/0'] })],
    ['addresses in pools', announced({ inPools: scattered(maxHostPrefixes + 1) })],
    ['addresses in pools', announced({ inPools: ['192.0.2.0/32', '192.0.2.1/32'] })],
    ['addresses in pools', announced({ inPools: ['192.0.2.3/32', '192.0.2.1/32'] })],
    ['addresses in pools', announced({ inPools: ['192.0.2.1'] })],
    ['addresses in pools', announced({ inPools: [] })],
    ['tunnel key', announced({ tunnelKey: `${'a'.repeat(43)}=` })],
    ['tunnel key', announced({ tunnelKey: `${'a'.repeat(42)}A= remove` })],
    ['zone', announced({ zone: 'two words' })],
    ['name of a member', announced({ name: 'n'.repeat(254) })],
  ])('is refused with a message that contains "%s"', (reason, entry) => {
    const result = checkEntry(entry);
    expect(result).toMatchObject({ ok: false, error: { code: 'malformed-entry' } });
    expect(result.ok ? '' : result.error.message).toContain(reason);
  });
});

function renamed(from: object, key: string, to: string): object {
  const entries = Object.entries(from).map(([name, value]) => [name === key ? to : name, value]);
  return Object.fromEntries(entries);
}

describe('the bytes of an entry', () => {
  const refusal = (bytes: unknown): string => {
    const result = decodeEntry(bytes);
    if (result.ok) return 'decoded';
    expect(result.error.code).toBe('malformed-entry');
    return result.error.message;
  };

  test.each<[string, readonly number[]]>([
    ['with an indefinite-length map', [0xbf, 0xff]],
    ['that encode undefined', [0xf7]],
    ['with a duplicate key', [0xa2, 0x61, 0x61, 0x01, 0x61, 0x61, 0x01]],
    ['with a non-minimal integer encoding', [0x18, 0x01]],
    ['with a number beyond 2^53', [0x1b, 255, 255, 255, 255, 255, 255, 255, 255]],
    ['with infinity', [0xf9, 0x7c, 0x00]],
    ['with NaN', [0xf9, 0x7e, 0x00]],
  ])('%s are not decoded', (_, bytes) => {
    expect(refusal(Uint8Array.from(bytes))).toContain('not CBOR');
  });

  test('are refused before parsing if they exceed the size limit', () => {
    expect(refusal(new Uint8Array(maxEntryBytes + 1))).toContain('over the limit');
    expect(refusal(new Uint8Array(maxEntryBytes))).toContain('not CBOR');
    expect(refusal([...encodeEntry(record)])).toContain('not bytes');
    expect(refusal(encode('text'))).toContain('not a map');
  });

  test('omit undefined fields', () => {
    const bare = { ...record, certificate: undefined } as unknown as typeof record;
    expect(encodeEntry(bare)).toEqual(encodeEntry(record));
  });
});

describe('ids and signatures', () => {
  test('records and announcements are signed under different domain tags', () => {
    const recordTag = utf8('hedgerow/record-signature/1\n');
    const memberTag = utf8('hedgerow/member-signature/1\n');
    expect(recordSigningBytes(body)).toEqual(concat(recordTag, canonicalRecordBytes(body)));
    expect(memberSigningBytes(memberBody)).toEqual(
      concat(memberTag, canonicalMemberBytes(memberBody)),
    );
  });

  test.each<Partial<MemberBody>>([
    { network: `sha256:${'1'.repeat(64)}` },
    { member: 'eve' },
    { sequence: 2 },
    { name: 'other' },
    { zone: '' },
    { nodeAddresses: [] },
    { dial: [] },
    { inPools: ['192.0.2.1/32'] },
    { tunnelKey: `${'a'.repeat(42)}A=` },
  ])('changing %o gives an announcement another id and invalidates its signature', (change) => {
    const changed = { ...memberBody, ...change };
    expect(memberEntryId(changed)).not.toBe(memberEntryId(memberBody));
    expect(verifyEntry({ ...member, body: changed }, fakeVerify)).toBe(false);
  });

  test('the entry id of an announcement depends on its body, and that of a record also on its certificate', () => {
    expect(entryId(member)).toBe(memberEntryId(memberBody));
    const certified = [1, 2].map((byte) => {
      return entryId({ ...record, certificate: Uint8Array.of(byte) });
    });
    expect(new Set([entryId(record), ...certified]).size).toBe(3);
  });

  test('an announcement verifies only if the announced member signed it', () => {
    const byEve = { ...member, writer: 'eve' };
    const signature = fakeSigner('eve').sign(memberSigningBytes(memberBody));
    expect(verifyEntry({ ...byEve, signature }, fakeVerify)).toBe(false);
  });
});
