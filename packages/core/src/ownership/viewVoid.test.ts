// Void records, and certificates that replace a signature.
import { describe, expect, test } from 'vitest';
import { recordId } from '../entries/index.ts';
import type { RecordBody, SignedRecord } from '../entries/types.ts';
import { createView } from './index.ts';
import {
  formatPieces,
  network,
  root,
  signedBy,
  successorRecord,
  upperHalf,
  viewOf,
  wholePool,
} from './testRecords.ts';

describe('record validation', () => {
  test.each<[string, RecordBody]>([
    ['a skipped version', successorRecord([wholePool], '10.0.0.0/17', 'eve', { version: 3 })],
    ['an unchanged version', successorRecord([wholePool], '10.0.0.0/17', 'eve', { version: 1 })],
    ['a prefix larger than its predecessor', successorRecord([wholePool], '10.0.0.0/15', 'eve')],
    ['another pool', successorRecord([wholePool], '10.0.0.0/17', 'eve', { pool: 'other' })],
    ['an unknown pool', successorRecord([wholePool], '10.0.0.0/17', 'eve', { pool: 'none' })],
    ['another family', successorRecord([wholePool], 'fd00::/64', 'eve')],
    [
      'another cluster',
      successorRecord([wholePool], '10.0.0.0/17', 'eve', { network: `sha256:${'1'.repeat(64)}` }),
    ],
    ['predecessors of two owners', successorRecord([wholePool, upperHalf], '10.0.0.0/16', 'eve')],
    [
      'a coalesce that changes the owner',
      successorRecord([wholePool], '10.0.0.0/16', 'eve', { kind: 'coalesce' }),
    ],
    ['a grant without a predecessor', { ...root('10.0.0.0/17', 'eve'), kind: 'grant' }],
    ['a root record that is not in the genesis', root('10.0.0.0/17', 'eve')],
    ['a pool record without a predecessor', { ...root('10.9.0.0/16', 'eve'), kind: 'pool' }],
    [
      'a reclaim without certificates',
      successorRecord([wholePool], '10.0.0.0/17', 'eve', { kind: 'reclaim' }),
    ],
  ])('a record and its successors are void if that record is invalid: %s', (_, body) => {
    const view = viewOf(wholePool, root('10.0.0.0/16', 'ann', 'other'));
    view.add(signedBy('ann', upperHalf));
    const before = view.canonicalBytes();
    const heir = successorRecord([body], '10.0.0.0/18', 'fay');
    view.add(signedBy('eve', heir));
    expect(view.add(signedBy('ann', body))).toEqual({ changed: [], disputes: [] });
    expect(view.status(recordId(body))).toBe('void');
    expect(view.status(recordId(heir))).toBe('void');
    expect(view.assess(signedBy('eve', successorRecord([heir], '10.0.0.0/18', 'gus')))).toBe(
      'void',
    );
    expect(view.canonicalBytes()).toEqual(before);
  });

  test('a certificate takes the place of the signature for a reclaim', () => {
    const body = successorRecord([wholePool], '10.0.0.0/17', 'bob', { kind: 'reclaim' });
    const certified = ({ certificate }: SignedRecord): string | undefined => {
      return certificate?.[0] === 1 ? 'ann' : 'bob';
    };
    const view = createView({ network, roots: [wholePool], certified });
    view.add(signedBy('ann', body));
    view.add({ ...signedBy('bob', body), certificate: Uint8Array.of(2) });
    expect(view.status(recordId(body))).toBe('pending');
    view.add({ ...signedBy('bob', body), certificate: Uint8Array.of(1) });
    expect(formatPieces(view.ownedBy('bob'))).toEqual(['10.0.0.0/17 @2 bob']);
  });

  test.each([
    [1, 2],
    [2, 1],
  ])(
    'recheck activates a record and its successors once a certificate becomes verifiable: order %i, %i',
    (...firsts) => {
      let believed = false;
      const certified = ({ certificate }: SignedRecord): string | undefined =>
        believed && certificate?.[0] === 1 ? 'ann' : undefined;
      const view = createView({ network, roots: [wholePool], certified });
      const body = successorRecord([wholePool], '10.0.0.0/17', 'bob', { kind: 'reclaim' });
      const heir = successorRecord([body], '10.0.0.0/18', 'cid');
      view.add(signedBy('bob', heir));
      for (const first of firsts)
        view.add({ ...signedBy('eve', body), certificate: Uint8Array.of(first) });
      expect(view.recheck()).toEqual({ changed: [], disputes: [] });
      expect(view.status(recordId(body))).toBe('pending');
      believed = true;
      expect(formatPieces(view.recheck().changed)).toEqual([
        '10.0.0.0/18 @3 cid',
        '10.0.64.0/18 @2 bob',
      ]);
      expect(view.status(recordId(heir))).toBe('active');
      expect(view.recheck()).toEqual({ changed: [], disputes: [] });
    },
  );

  test('two chained reclaims whose certificates become verifiable together are each applied once', () => {
    let believed = false;
    const certified = ({ body }: SignedRecord): string | undefined => {
      if (!believed) return undefined;
      return body.owner === 'bob' ? 'ann' : 'bob';
    };
    const view = createView({ network, roots: [wholePool], certified });
    const one = successorRecord([wholePool], '10.0.0.0/17', 'bob', { kind: 'reclaim' });
    const two = successorRecord([one], '10.0.0.0/17', 'cid', { kind: 'reclaim' });
    for (const body of [one, two]) {
      view.add({ ...signedBy(body.owner, body), certificate: Uint8Array.of(1) });
    }
    believed = true;
    expect(formatPieces(view.recheck().changed)).toEqual(['10.0.0.0/17 @3 cid']);
    expect(view.disputes()).toEqual([]);
  });

  test('isVouched recognizes a pending record by its signer, or by any valid certificate of the same register', () => {
    const certified = ({ certificate }: SignedRecord): string | undefined =>
      certificate?.[0] === 9 ? undefined : 'bob';
    const view = createView({ network, roots: [wholePool], certified });
    const grant = successorRecord([upperHalf], '10.0.128.0/18', 'cid');
    const reclaim = successorRecord([upperHalf], '10.0.192.0/18', 'dan', { kind: 'reclaim' });
    const votes = (first: number): SignedRecord => {
      return { ...signedBy('dan', reclaim), certificate: Uint8Array.of(first) };
    };
    expect(view.isVouched(signedBy('bob', grant))).toBe(false);
    view.add(signedBy('bob', grant));
    view.add(votes(1));
    expect(view.isVouched(signedBy('bob', grant))).toBe(true);
    expect(view.isVouched(votes(2))).toBe(true);
    // Neither another signer nor an invalid certificate matches what was added.
    expect(view.isVouched(signedBy('eve', grant))).toBe(false);
    expect(view.isVouched(votes(9))).toBe(false);
    expect(view.isVouched(signedBy('dan', reclaim))).toBe(false);
    view.add(signedBy('ann', upperHalf));
    expect(view.status(recordId(grant))).toBe('active');
    expect(view.isVouched(signedBy('bob', grant))).toBe(false);
  });

  test('createView throws on root records that overlap, mix address families or have predecessors', () => {
    expect(() => viewOf(wholePool, root('10.0.1.0/24', 'bob'))).toThrow('two roots own');
    expect(() => viewOf(wholePool, root('fd00::/64', 'bob'))).toThrow('both address families');
    expect(() => viewOf(upperHalf)).toThrow('not a root');
  });
});
