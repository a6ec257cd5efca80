// How dispute resolutions change the view: which records are upheld and which are voided, in any order of arrival.
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { recordId } from '../entries/index.ts';
import type { RecordBody, RecordId, SignedRecord } from '../entries/types.ts';
import { type History, history } from '../testing/arbitraries/index.ts';
import { createView } from './index.ts';
import {
  formatPieces,
  pool,
  signedBy,
  successorRecord,
  upperHalf,
  viewOf,
  wholePool,
} from './testRecords.ts';
import type { OwnershipView } from './types.ts';

const lie = successorRecord([wholePool], '10.0.0.0/16', 'eve');
const ids = (...bodies: readonly RecordBody[]): readonly RecordId[] => bodies.map(recordId);

describe('upholding a record', () => {
  test('ends the dispute, and voids the conflicting record with all its successors', () => {
    const view = viewOf(wholePool);
    const heir = successorRecord([lie], '10.0.128.0/18', 'fay');
    for (const record of [signedBy('ann', upperHalf), signedBy('ann', lie), signedBy('eve', heir)])
      view.add(record);
    expect(view.lookup(pool, '10.0.128.0/18')).toMatchObject({ owner: 'fay', disputed: true });
    view.uphold(ids(upperHalf));
    expect(formatPieces(view.pieces(pool))).toEqual(['10.0.0.0/17 @1 ann', '10.0.128.0/17 @2 bob']);
    expect(view.disputes()).toEqual([]);
    expect([lie, heir, upperHalf].map((body) => view.status(recordId(body)))).toEqual([
      'fallen',
      'fallen',
      'active',
    ]);
    expect(view.shares(pool).get('eve')).toBeUndefined();
    expect(view.assess(signedBy('ann', lie))).toBe('void');
    expect(view.assess(signedBy('fay', successorRecord([heir], '10.0.128.0/18', 'gus')))).toBe(
      'void',
    );
  });

  test('is undone when the resolution no longer counts', () => {
    const view = viewOf(wholePool);
    for (const record of [signedBy('ann', upperHalf), signedBy('ann', lie)]) view.add(record);
    const before = view.canonicalBytes();
    view.uphold(ids(upperHalf));
    expect(view.canonicalBytes()).not.toEqual(before);
    view.uphold([]);
    expect(view.canonicalBytes()).toEqual(before);
  });

  test('voids later conflicting grants, and lets its owner grant the space onward', () => {
    const view = viewOf(wholePool);
    view.add(signedBy('ann', upperHalf));
    view.uphold(ids(upperHalf));
    for (const prefix of ['10.0.0.0/16', '10.0.128.0/17', '10.0.192.0/26']) {
      const again = signedBy('ann', successorRecord([wholePool], prefix, 'gus'));
      expect(view.assess(again)).toBe('void');
      expect(view.add(again)).toEqual({ changed: [], disputes: [] });
    }
    view.add(signedBy('ann', successorRecord([wholePool], '10.0.0.0/18', 'cid')));
    view.add(signedBy('bob', successorRecord([upperHalf], '10.0.128.0/18', 'dan')));
    expect(formatPieces(view.pieces(pool))).toEqual([
      '10.0.0.0/18 @2 cid',
      '10.0.64.0/18 @1 ann',
      '10.0.128.0/18 @3 dan',
      '10.0.192.0/18 @2 bob',
    ]);
  });

  test('also upholds its predecessors, and the first of two conflicting records wins', () => {
    const view = viewOf(wholePool);
    const [one, other] = [
      successorRecord([upperHalf], '10.0.128.0/18', 'cid'),
      successorRecord([lie], '10.0.0.0/18', 'dan'),
    ];
    for (const record of [
      signedBy('ann', upperHalf),
      signedBy('ann', lie),
      signedBy('bob', one),
      signedBy('eve', other),
    ]) {
      view.add(record);
    }
    expect(view.compatible(ids(one, other, upperHalf))).toEqual(ids(one, upperHalf));
    expect(view.compatible(ids(other, one))).toEqual(ids(other));
    view.uphold(ids(one, other));
    expect(view.status(recordId(other))).toBe('fallen');
    expect(view.status(recordId(upperHalf))).toBe('active');
    view.uphold(ids(other, one));
    expect(view.status(recordId(upperHalf))).toBe('fallen');
    expect(formatPieces(view.pieces(pool))).toEqual([
      '10.0.0.0/18 @3 dan',
      '10.0.64.0/18 @2 eve',
      '10.0.128.0/17 @2 eve',
    ]);
  });

  test('makes holdings that do not descend from it lose the addresses that it covers', () => {
    const view = viewOf(wholePool);
    const home = successorRecord([upperHalf], '10.0.128.0/18', 'ann');
    for (const record of [signedBy('ann', upperHalf), signedBy('ann', lie), signedBy('bob', home)])
      view.add(record);
    const held = (body: RecordBody, prefix = body.prefix): readonly string[] | undefined =>
      view.lostTo(ids(upperHalf), { prefix, record: recordId(body) });
    expect(held(lie)).toEqual(['10.0.128.0/17']);
    expect(held(lie, '10.0.0.0/18')).toEqual([]);
    expect(held(wholePool, '10.0.192.0/26')).toEqual(['10.0.192.0/26']);
    expect(held(upperHalf)).toEqual([]);
    expect(held(home)).toEqual([]);
    expect(view.lostTo(ids(upperHalf), { prefix: '10.0.128.0/17', record: 'unknown' })).toBe(
      undefined,
    );
  });

  test('takes space from successors of a conflicting record, but not from a record that merges it with other space', () => {
    const view = viewOf(wholePool);
    const later = successorRecord([lie], '10.0.128.0/18', 'fay');
    const lower = successorRecord([wholePool], '10.0.0.0/17', 'bob');
    const whole = successorRecord([lower, upperHalf], '10.0.0.0/16', 'bob');
    for (const record of [
      signedBy('ann', upperHalf),
      signedBy('ann', lower),
      signedBy('bob', whole),
    ])
      view.add(record);
    for (const record of [signedBy('ann', lie), signedBy('eve', later)]) view.add(record);
    const held = (body: RecordBody): readonly string[] | undefined =>
      view.lostTo(ids(upperHalf), { prefix: body.prefix, record: recordId(body) });
    expect(held(later)).toEqual(['10.0.128.0/18']);
    expect(held(whole)).toEqual([]);
  });

  test('is skipped without side effects if it descends from two conflicting records', () => {
    const view = viewOf(wholePool);
    const lower = successorRecord([lie], '10.0.0.0/17', 'eve');
    const other = successorRecord([wholePool], '10.0.128.0/17', 'eve');
    const both = successorRecord([lower, other], '10.0.0.0/16', 'gus');
    for (const record of [
      signedBy('ann', lie),
      signedBy('eve', lower),
      signedBy('ann', other),
      signedBy('eve', both),
    ]) {
      view.add(record);
    }
    expect(view.compatible(ids(both, lie, other))).toEqual(ids(lie));
    expect(view.compatible(ids(both, other, lie))).toEqual(ids(other));
  });

  test('stays in effect when a later record in the list cannot be upheld', () => {
    const view = viewOf(wholePool);
    const [fay, gus] = ['fay', 'gus'].map((owner) =>
      successorRecord([wholePool], '10.0.0.0/18', owner),
    );
    const half = successorRecord([wholePool], '10.0.128.0/17', 'eve');
    const quarter = successorRecord([half], '10.0.128.0/18', 'eve');
    const other = successorRecord([wholePool], '10.0.192.0/18', 'eve');
    const both = successorRecord([quarter, other], '10.0.128.0/17', 'dan');
    for (const body of [fay, gus, half, other]) view.add(signedBy('ann', body as RecordBody));
    for (const body of [quarter, both]) view.add(signedBy('eve', body));
    const [one, two] = [fay, gus] as [RecordBody, RecordBody];
    expect(view.compatible(ids(one, both, two))).toEqual(ids(one));
  });

  test('still protects its predecessors when a sibling record cannot be upheld', () => {
    const view = viewOf(wholePool);
    const given = ['cid', 'dan'].map((owner) =>
      successorRecord([upperHalf], '10.0.128.0/18', owner),
    );
    const [cid, dan] = given as [RecordBody, RecordBody];
    for (const record of [signedBy('ann', upperHalf), signedBy('ann', lie)]) view.add(record);
    for (const body of given) view.add(signedBy('bob', body));
    expect(view.compatible(ids(cid, dan, lie))).toEqual(ids(cid));
  });
});

test('a record is disputed if part of one of its predecessors was already granted', () => {
  const view = viewOf(wholePool);
  const lower = successorRecord([wholePool], '10.0.0.0/17', 'bob');
  const given = successorRecord([lower], '10.0.0.0/18', 'cid');
  for (const record of [signedBy('ann', upperHalf), signedBy('ann', lower), signedBy('bob', given)])
    view.add(record);
  expect(
    view.assess(signedBy('bob', successorRecord([lower, upperHalf], '10.0.0.0/16', 'dan'))),
  ).toBe('disputed');
});

test('the parties to a dispute include the current owners on each conflicting branch', () => {
  const view = viewOf(wholePool);
  const half = successorRecord([upperHalf], '10.0.128.0/18', 'cid');
  const rest = successorRecord([upperHalf], '10.0.192.0/18', 'dan');
  for (const record of [signedBy('ann', upperHalf), signedBy('bob', half), signedBy('bob', rest)])
    view.add(record);
  expect(view.contenders(new Set())).toEqual([]);
  view.add(signedBy('ann', lie));
  const found = view.contenders(new Set(['bob']));
  expect(found.map(({ owner, byDistrusted }) => [owner, byDistrusted])).toEqual([
    ['eve', 0],
    ['cid', 1],
    ['dan', 1],
  ]);
});

const [born] = (await fc.sample(history(), { numRuns: 1 })) as [History];

function viewAfter(
  records: readonly SignedRecord[],
  stands: readonly RecordId[],
  at: number,
): OwnershipView {
  const view = createView({ network: born.network, roots: born.roots });
  records.forEach((record, index) => {
    if (index === at) view.uphold(stands);
    view.add(record);
    if (index % 3 === 0) view.disputes();
  });
  view.uphold(stands);
  return view;
}

test('the view depends neither on the order of records nor on when the dispute resolution arrives', async () => {
  const cases = history().chain(({ records }) => {
    const known = records.map(({ body }) => recordId(body));
    return fc.tuple(
      fc.constant(records),
      fc.shuffledSubarray([...records], { minLength: records.length }),
      fc.shuffledSubarray(known, { minLength: Math.min(1, known.length) }),
      fc.nat(records.length),
    );
  });
  await fc.assert(
    fc.property(cases, ([records, shuffled, stands, at]) => {
      const one = viewAfter(records, stands, records.length);
      const other = viewAfter(shuffled, stands, at);
      expect(other.canonicalBytes()).toEqual(one.canonicalBytes());
      for (const { body } of records) {
        expect(other.status(recordId(body))).toBe(one.status(recordId(body)));
        const isThere = ['active', 'dominated'].includes(one.status(recordId(body)) ?? '');
        if (recordId(body) === stands[0]) expect(isThere || !canStand(records, body)).toBe(true);
      }
    }),
    { numRuns: 200 },
  );
});

/** False for a record that is not in force, or that descends from two conflicting records. */
function canStand(records: readonly SignedRecord[], body: RecordBody): boolean {
  const view = viewAfter(records, [], 0);
  const isInForce = ['active', 'dominated'].includes(view.status(recordId(body)) ?? '');
  return isInForce && view.compatible(ids(body)).length > 0;
}
