// Queries of the view after a dispute resolution, and queries about unknown or void records.
import { describe, expect, test } from 'vitest';
import { recordId } from '../entries/index.ts';
import type { RecordBody } from '../entries/types.ts';
import {
  formatPieces,
  pool,
  root,
  signedBy,
  successorRecord,
  upperHalf,
  viewOf,
  wholePool,
} from './testRecords.ts';
import type { OwnershipView } from './types.ts';

const lie = successorRecord([wholePool], '10.0.0.0/16', 'eve');
const later = successorRecord([lie], '10.0.0.0/18', 'fay');

/** Ann granted the upper half to Bob, and the whole pool to Eve. A resolution upholds the first grant. */
function ruled(): OwnershipView {
  const view = viewOf(wholePool);
  for (const record of [signedBy('ann', upperHalf), signedBy('ann', lie)]) view.add(record);
  // Fills the cache with a result from before the resolution.
  view.shares(pool);
  view.uphold([recordId(upperHalf)]);
  return view;
}

describe('the view reflects a dispute resolution', () => {
  const looks: readonly (readonly [string, (view: OwnershipView) => unknown, unknown])[] = [
    ['lookup', (view) => view.lookup(pool, '10.0.0.0/24')?.owner, 'ann'],
    ['ownedBy', (view) => formatPieces(view.ownedBy('ann')), ['10.0.0.0/17 @1 ann']],
    ['ownedBy for the losing recipient', (view) => formatPieces(view.ownedBy('eve')), []],
    [
      'pieces',
      (view) => formatPieces(view.pieces(pool)),
      ['10.0.0.0/17 @1 ann', '10.0.128.0/17 @2 bob'],
    ],
    ['shares', (view) => [...view.shares(pool).keys()].sort(), ['ann', 'bob']],
    ['disputes', (view) => view.disputes(), []],
    ['status', (view) => view.status(recordId(lie)), 'fallen'],
    ['status of the upheld record', (view) => view.status(recordId(upperHalf)), 'active'],
    ['assess', (view) => view.assess(signedBy('eve', later)), 'void'],
    ['contenders', (view) => view.contenders(new Set()), []],
  ];
  test.each(looks)('in its first query: %s', (_name, look, expected) => {
    expect(look(ruled())).toEqual(expected);
  });

  test('when further records arrive', () => {
    const view = ruled();
    expect(view.shares(pool).get('ann')).toBe(32_768n);
    expect(view.add(signedBy('eve', later))).toEqual({ changed: [], disputes: [] });
    view.add(signedBy('ann', successorRecord([wholePool], '10.0.0.0/18', 'cid')));
    expect([...view.shares(pool)].sort()).toEqual([
      ['ann', 16_384n],
      ['bob', 32_768n],
      ['cid', 16_384n],
    ]);
  });

  test('even if the upheld record arrives after the resolution', () => {
    const view = viewOf(wholePool);
    view.add(signedBy('ann', lie));
    view.uphold([recordId(upperHalf)]);
    expect(view.lookup(pool, '10.0.0.0/24')?.owner).toBe('eve');
    view.add(signedBy('ann', upperHalf));
    expect(formatPieces(view.pieces(pool))).toEqual(['10.0.0.0/17 @1 ann', '10.0.128.0/17 @2 bob']);
  });
});

test('shares and disputes are cached until a change affects them', () => {
  const view = viewOf(wholePool);
  const stands = [recordId(upperHalf)];
  for (const record of [signedBy('ann', upperHalf), signedBy('ann', lie)]) view.add(record);
  const look = (): readonly unknown[] => [view.shares(pool), view.disputes()];
  const isKept = (before: readonly unknown[]): boolean =>
    look().every((each, at) => each === before[at]);
  const disputed = look();
  view.uphold([]);
  expect(isKept(disputed)).toBe(true);
  view.uphold(stands);
  expect(isKept(disputed)).toBe(false);
  const settled = look();
  view.uphold(stands);
  expect(isKept(settled)).toBe(true);
  view.add(signedBy('ann', successorRecord([wholePool], '10.0.0.0/18', 'cid')));
  expect(view.shares(pool)).not.toBe(settled[0]);
  expect(view.disputes()).toBe(settled[1]);
});

describe('a record that is unknown, void, or of another pool', () => {
  const other = root('10.0.0.0/16', 'ann', 'other');
  const bad: RecordBody = successorRecord([wholePool], '10.0.0.0/18', 'gus', { version: 9 });
  const view = viewOf(wholePool, other);
  for (const record of [signedBy('ann', upperHalf), signedBy('ann', bad)]) view.add(record);
  const odd = ['unknown', recordId(bad)];

  test('has no kind in kindOf, unlike a valid record', () => {
    expect(odd.map((id) => view.kindOf(id))).toEqual([undefined, undefined]);
    expect([wholePool, upperHalf].map((body) => view.kindOf(recordId(body)))).toEqual([
      'genesis',
      'grant',
    ]);
  });

  test('conflicts with no other record, and cannot be upheld', () => {
    expect(view.compatible([...odd, recordId(upperHalf)])).toEqual([recordId(upperHalf)]);
    const held = { prefix: '10.0.128.0/17', record: recordId(wholePool) };
    expect(view.lostTo([...odd, recordId(other)], held)).toEqual([]);
    expect(view.lostTo([...odd, recordId(upperHalf)], held)).toEqual(['10.0.128.0/17']);
    expect(view.lostTo([recordId(upperHalf)], { ...held, record: recordId(bad) })).toBe(undefined);
  });

  test('is not reported by isVouched, unlike a pending record that was added with the same signer', () => {
    expect(view.isVouched(signedBy('ann', bad))).toBe(false);
    expect(view.isVouched(signedBy('ann', upperHalf))).toBe(false);
    const pending = successorRecord(
      [successorRecord([upperHalf], '10.0.128.0/18', 'cid')],
      '10.0.128.0/18',
      'dan',
    );
    expect(view.isVouched(signedBy('cid', pending))).toBe(false);
    view.add(signedBy('cid', pending));
    expect(view.isVouched(signedBy('cid', pending))).toBe(true);
    expect(view.isVouched(signedBy('eve', pending))).toBe(false);
  });
});
