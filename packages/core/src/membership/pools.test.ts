// Pools that grow: which requests count, who owns the new addresses, and what stays reserved.
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { fakeSigner, fakeVerify, toHex } from '../crypto/index.ts';
import {
  decodeEntry,
  encodeEntry,
  entryId,
  signAddition,
  signRecord,
  verifyEntry,
} from '../entries/index.ts';
import { addedRoots } from '../entries/poolAddition.ts';
import type { RecordBody, SignedRecord } from '../entries/types.ts';
import { createView } from '../ownership/index.ts';
import {
  formatPieces,
  network,
  signedBy,
  successorRecord,
  wholePool,
} from '../ownership/testRecords.ts';
import { type Pool, parsePoolSpec } from '../pool/index.ts';
import { must } from '../result.ts';
import { applyPoolAddition, withFormerReservedAddresses } from './pools.ts';

function grow(pools: readonly Pool[], prefix: string) {
  const pool = pools[0] as Pool;
  return applyPoolAddition(pools, { pool: { ...pool, prefix }, grows: pool.prefix });
}

describe('a grown pool', () => {
  test.each<[string, readonly string[], string | undefined, string | undefined]>([
    ['10.0.0.0/24', ['10.0.0.0/23'], '10.0.0.1', '10.0.0.254/31'],
    ['10.0.1.0/24', ['10.0.0.0/23'], '10.0.1.1', '10.0.1.0/32 10.0.1.254/32'],
    [
      '10.0.1.0/24,gateway=10.0.1.9,exclude=10.0.1.1',
      ['10.0.0.0/23', '10.0.0.0/21'],
      '10.0.1.9',
      '10.0.1.0/31 10.0.1.255/32',
    ],
    ['10.0.1.0/24,gateway=none', ['10.0.0.0/23'], 'none', '10.0.1.0/31'],
    ['fd00:0:0:1::/64', ['fd00::/48'], 'fd00:0:0:1::1', 'fd00:0:0:1::/128'],
    ['10.0.1.0/24,block=26,subnet=block', ['10.0.0.0/23'], undefined, undefined],
  ])(
    'that began as %s and grew to %j has the gateway %s and excludes %s',
    (spec, steps, gateway, exclude) => {
      const born: readonly Pool[] = [must(parsePoolSpec(`lan=${spec}`))];
      const [grown] = steps.reduce((pools, prefix) => must(grow(pools, prefix)), born);
      const pool = withFormerReservedAddresses(grown as Pool);
      expect([pool.prefix, pool.gateway, pool.exclude?.join(' ')]).toEqual([
        steps.at(-1),
        gateway,
        exclude,
      ]);
    },
  );

  test.each([
    ['10.0.1.0/24', '10.0.1.0/25', /cannot shrink.* such as 10.0.0.0\/23/],
    ['10.0.1.0/24', '10.0.2.0/23', /does not contain 10.0.1.0\/24/],
    ['10.0.1.0/24', 'fd00::/16', /does not contain/],
    ['10.0.1.0/24', '10.0.0.0/16', /overlap/],
    ['126.0.0.0/24', '126.0.0.0/7', /127.0.0.0\/8/],
    ['10.0.1.0/31', '10.0.1.0/30', /could become the network or broadcast address/],
  ])('is refused if it would grow from %s to %s', (from, to, message) => {
    const pools = [`lan=${from}`, 'other=10.0.8.0/24'].map((spec) => must(parsePoolSpec(spec)));
    expect(grow(pools, to)).toMatchObject({ error: { message: expect.stringMatching(message) } });
  });
});

describe('the record that grows a pool', () => {
  const request = (prefix: string, grows: string, writer = 'authority') =>
    signAddition(fakeSigner(writer), {
      network,
      sequence: 1,
      pool: { name: 'default', prefix, blockLength: 26, subnet: 'pool' },
      grows,
    });
  const carryOut = (addition: ReturnType<typeof request>, before: RecordBody): SignedRecord => {
    const change = { kind: 'pool', adds: entryId(addition) } as const;
    const body = successorRecord([before], before.prefix, before.owner, change);
    return { ...signRecord(fakeSigner(before.owner), body), certificate: encodeEntry(addition) };
  };
  const root = { ...wholePool, prefix: '10.1.0.0/16' };
  const down = carryOut(request('10.0.0.0/15', root.prefix), root);
  const up = carryOut(request('10.0.0.0/14', '10.0.0.0/15'), down.body);
  const viewOf = (authorities = new Set(['authority'])) =>
    createView({ network, roots: [root], authorities });

  test('has a request whose signature covers the former prefix', () => {
    const signed = request('10.0.0.0/15', root.prefix);
    expect(verifyEntry(signed, fakeVerify)).toBe(true);
    expect(must(decodeEntry(encodeEntry(signed)))).toEqual(signed);
    const changed = { ...signed, body: { ...signed.body, grows: '10.1.0.0/17' } };
    expect(verifyEntry(changed, fakeVerify)).toBe(false);
    expect(decodeEntry(encodeEntry(request('10.0.0.0/15', '10.1.0.1/16'))).ok).toBe(false);
  });

  test('gives only the new addresses an owner, in whatever order records arrive', async () => {
    const grant = signedBy(
      'ann',
      successorRecord([up.body, ...addedRoots(down)], '10.0.0.0/15', 'bob'),
    );
    const bytes = new Set<string>();
    await fc.assert(
      fc.property(fc.shuffledSubarray([down, up, grant], { minLength: 3 }), (records) => {
        const view = viewOf();
        for (const record of records) view.add(record);
        bytes.add(toHex(view.canonicalBytes()));
        expect(formatPieces(view.pieces('default'))).toEqual([
          '10.0.0.0/15 @4 bob',
          '10.2.0.0/15 @1 ann',
        ]);
        expect(view.lookup('default', '10.3.0.0/26')).toMatchObject({ disputed: false });
      }),
      { numRuns: 30 },
    );
    expect(bytes.size).toBe(1);
  });

  test('takes effect only once the signer of its request is known to be an authority', () => {
    const authorities = new Set<string>();
    const view = viewOf(authorities);
    view.add(down);
    expect(formatPieces(view.pieces('default'))).toEqual(['10.1.0.0/16 @1 ann']);
    authorities.add('authority');
    view.recheck();
    expect(formatPieces(view.pieces('default'))).toEqual([
      '10.0.0.0/16 @1 ann',
      '10.1.0.0/16 @2 ann',
    ]);
  });
});
