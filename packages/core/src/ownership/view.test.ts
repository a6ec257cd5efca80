// How the view handles grants, records that arrive early, and an owner that grants the same space twice.
import { describe, expect, test } from 'vitest';
import { recordId } from '../entries/index.ts';
import type { RecordBody, SignedRecord } from '../entries/types.ts';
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

describe('grants', () => {
  test('the rest of a prefix stays with its owner without a record', () => {
    const view = viewOf(wholePool);
    const change = view.add(signedBy('ann', upperHalf));
    expect(formatPieces(view.pieces(pool))).toEqual(['10.0.0.0/17 @1 ann', '10.0.128.0/17 @2 bob']);
    expect(formatPieces(change.changed)).toEqual(['10.0.128.0/17 @2 bob']);
    expect(view.status(recordId(wholePool))).toBe('active');
    expect(view.shares(pool)).toEqual(
      new Map([
        ['ann', 32768n],
        ['bob', 32768n],
      ]),
    );
  });

  test('two disjoint grants from one predecessor cause no dispute', () => {
    const view = viewOf(wholePool);
    view.add(signedBy('ann', upperHalf));
    view.add(signedBy('ann', successorRecord([wholePool], '10.0.0.0/17', 'cid')));
    expect(view.disputes()).toEqual([]);
    expect(view.status(recordId(wholePool))).toBe('dominated');
    expect([...view.shares(pool).keys()].sort()).toEqual(['bob', 'cid']);
  });

  test('a prefix that is granted back can be coalesced with the remainder', () => {
    const view = viewOf(wholePool);
    const home = successorRecord([upperHalf], '10.0.128.0/17', 'ann');
    const whole = successorRecord([wholePool, home], '10.0.0.0/16', 'ann', { kind: 'coalesce' });
    view.add(signedBy('ann', upperHalf));
    view.add(signedBy('bob', home));
    expect(formatPieces(view.ownedBy('ann'))).toEqual([
      '10.0.0.0/17 @1 ann',
      '10.0.128.0/17 @3 ann',
    ]);
    view.add(signedBy('ann', whole));
    expect(formatPieces(view.ownedBy('ann'))).toEqual(['10.0.0.0/16 @4 ann']);
    expect(view.disputes()).toEqual([]);
  });

  test('a lookup returns the piece that contains an address or prefix, and nothing for a prefix that spans pieces', () => {
    const view = viewOf(wholePool);
    view.add(signedBy('ann', upperHalf));
    expect(view.lookup(pool, '10.0.200.7/32')?.owner).toBe('bob');
    expect(view.lookup(pool, '10.0.1.0/24')?.prefix).toBe('10.0.0.0/17');
    expect(view.lookup(pool, '10.0.0.0/16')).toBeUndefined();
    expect(view.lookup(pool, '10.1.0.0/24')).toBeUndefined();
    expect(view.lookup(pool, 'fd00::/64')).toBeUndefined();
    expect(view.lookup(pool, 'nonsense')).toBeUndefined();
    expect(view.lookup('other', '10.0.1.0/24')).toBeUndefined();
  });

  test('lookups and shares are exact in a large IPv6 pool with small blocks', () => {
    const site = root('fd00:1:2::/48', 'ann', 'six');
    const view = viewOf(site);
    const low = successorRecord([site], 'fd00:1:2::40/122', 'bob', { pool: 'six' });
    const high = successorRecord([site], 'fd00:1:2:ffff:ffff:ffff:ffff:ffc0/122', 'cid', {
      pool: 'six',
    });
    view.add(signedBy('ann', low));
    view.add(signedBy('ann', high));
    expect(view.lookup('six', 'fd00:1:2::7f/128')?.owner).toBe('bob');
    expect(view.lookup('six', 'fd00:1:2::80/128')?.owner).toBe('ann');
    expect(formatPieces(view.ownedBy('cid'))).toEqual([
      'fd00:1:2:ffff:ffff:ffff:ffff:ffc0/122 @2 cid',
    ]);
    expect(view.shares('six').get('ann')).toBe(2n ** 80n - 128n);
  });

  test('pieces of several pools are listed in order of pool name', () => {
    const view = viewOf(root('10.0.0.0/16', 'ann', 'b'), root('fd00::/64', 'ann', 'a'), wholePool);
    expect(view.pools).toEqual(['a', 'b', 'default']);
    expect([...view.ownedBy('ann')].map((piece) => piece.pool)).toEqual(['a', 'b', 'default']);
    expect([...view.ownedBy('nobody')]).toEqual([]);
    expect(formatPieces(view.pieces('none'))).toEqual([]);
  });
});

describe('pending records', () => {
  test('a chain that arrives backwards becomes active at once, however long', () => {
    const chain = [wholePool];
    for (let i = 0; i < 20_000; i += 1) {
      chain.push(
        successorRecord([chain.at(-1) as RecordBody], '10.0.0.0/16', i % 2 ? 'ann' : 'bob'),
      );
    }
    const records = chain.slice(1).map((body, i) => signedBy(i % 2 ? 'bob' : 'ann', body));
    const view = viewOf(wholePool);
    for (const record of records.slice(1).reverse()) {
      expect(view.add(record).changed).toEqual([]);
    }
    expect(view.status(recordId(chain[2] as RecordBody))).toBe('pending');
    const change = view.add(records[0] as SignedRecord);
    expect(formatPieces(change.changed)).toEqual(['10.0.0.0/16 @20001 ann']);
    expect(view.status(recordId(chain[20_000] as RecordBody))).toBe('active');
    expect(view.status(recordId(chain[19_999] as RecordBody))).toBe('dominated');
  });

  test('a record signed by another member stays pending until a copy signed by the owner arrives', () => {
    const view = viewOf(wholePool);
    const next = successorRecord([upperHalf], '10.0.128.0/18', 'cid');
    view.add(signedBy('bob', next));
    view.add(signedBy('eve', upperHalf));
    expect(view.status(recordId(upperHalf))).toBe('pending');
    expect(view.add(signedBy('ann', upperHalf)).changed).toHaveLength(2);
    expect(view.lookup(pool, '10.0.128.0/18')?.owner).toBe('cid');
  });
});

test('the changes from activating pending records are reported in address order', () => {
  const view = viewOf(wholePool);
  const lower = successorRecord([wholePool], '10.0.0.0/17', 'bob');
  const whole = successorRecord([lower, upperHalf], '10.0.0.0/16', 'cid');
  const part = successorRecord([whole], '10.0.0.0/18', 'dan');
  for (const record of [signedBy('ann', lower), signedBy('bob', whole), signedBy('cid', part)])
    view.add(record);
  expect(formatPieces(view.add(signedBy('ann', upperHalf)).changed)).toEqual([
    '10.0.0.0/18 @4 dan',
    '10.0.64.0/18 @3 cid',
    '10.0.128.0/17 @3 cid',
  ]);
});

describe('equivocation', () => {
  test('two grants of the same addresses leave them disputed, even after a later grant', () => {
    const view = viewOf(wholePool);
    const first = successorRecord([wholePool], '10.0.0.0/17', 'bob');
    const second = successorRecord([wholePool], '10.0.64.0/18', 'cid');
    view.add(signedBy('ann', first));
    expect(view.assess(signedBy('ann', second))).toBe('disputed');
    const { disputes } = view.add(signedBy('ann', second));
    const records = [recordId(first), recordId(second)].sort();
    expect(disputes).toEqual([{ pool, prefix: '10.0.64.0/18', records, signer: 'ann' }]);
    expect(view.disputes()).toEqual(disputes);
    expect(view.assess(signedBy('ann', first))).toBe('disputed');
    expect(view.lookup(pool, '10.0.0.0/18')?.disputed).toBe(false);
    view.add(signedBy('bob', successorRecord([first], '10.0.0.0/17', 'dan')));
    const owned = ['10.0.0.0/18 @3 dan', '10.0.64.0/18 @3 dan disputed'];
    expect(formatPieces(view.ownedBy('dan'))).toEqual(owned);
  });

  test('a coalesce over a granted prefix that was only partly returned is disputed', () => {
    // The coalesce names the old record and the part that came back. It descends from the grant to bob
    // through that part, yet over bob's other quarter it consumes what that grant had consumed.
    const half = successorRecord([wholePool], '10.0.128.0/17', 'bob');
    const quarter = successorRecord([half], '10.0.128.0/18', 'ann');
    const greedy = successorRecord([wholePool, quarter], '10.0.128.0/17', 'ann', {
      kind: 'coalesce',
    });
    const view = viewOf(wholePool);
    for (const record of [signedBy('ann', half), signedBy('bob', quarter), signedBy('ann', greedy)])
      view.add(record);
    expect(formatPieces(view.pieces(pool))).toEqual([
      '10.0.0.0/17 @1 ann',
      '10.0.128.0/18 @4 ann',
      '10.0.192.0/18 @4 ann disputed',
    ]);
    const records = [recordId(half), recordId(greedy)].sort();
    expect(view.disputes()).toEqual([{ pool, prefix: '10.0.192.0/18', records, signer: 'ann' }]);
  });

  test('is detected even if later records already dispute the same addresses', () => {
    const view = viewOf(wholePool);
    const first = successorRecord([wholePool], '10.0.0.0/16', 'bob');
    view.add(signedBy('ann', first));
    for (const half of ['10.0.0.0/17', '10.0.128.0/17']) {
      for (const owner of ['cid', 'dan'])
        view.add(signedBy('bob', successorRecord([first], half, owner)));
    }
    const late = successorRecord([wholePool], '10.0.0.0/16', 'eve');
    const records = [recordId(first), recordId(late)].sort();
    const told = [{ pool, prefix: '10.0.0.0/16', records, signer: 'ann' }];
    expect(view.add(signedBy('ann', late)).disputes).toEqual(told);
  });

  test('among several conflicting grants, each dispute pairs one with the grant of lowest id, in any order of arrival', () => {
    const bodies = ['bob', 'cid', 'dan', 'eve'].map((owner) =>
      successorRecord([wholePool], '10.0.0.0/18', owner),
    );
    const [first, ...others] = bodies.toSorted((a, b) => (recordId(a) < recordId(b) ? -1 : 1));
    const pairs = others.map((each) => [first as RecordBody, each].map(recordId));
    for (const order of [bodies, bodies.toReversed(), [...others, first as RecordBody]]) {
      const view = viewOf(wholePool);
      for (const body of order) view.add(signedBy('ann', body));
      expect(view.disputes().map(({ records }) => records)).toEqual(pairs);
      // Rebuilding the view gives the same result.
      view.uphold([recordId(wholePool)]);
      expect(view.disputes().map(({ records }) => records)).toEqual(pairs);
    }
  });

  test('nested conflicting grants report each disputed prefix once, outermost first', () => {
    const view = viewOf(wholePool);
    const told = (prefix: string): readonly string[] =>
      view
        .add(signedBy('ann', successorRecord([wholePool], prefix, 'eve')))
        .disputes.map((each) => each.prefix);
    for (const third of [0, 64, 128, 192]) {
      view.add(signedBy('ann', successorRecord([wholePool], `10.0.${third}.0/18`, 'bob')));
    }
    expect(told('10.0.0.0/17')).toEqual(['10.0.0.0/18', '10.0.64.0/18']);
    expect(told('10.0.0.0/16')).toEqual(['10.0.0.0/17', '10.0.128.0/18', '10.0.192.0/18']);
    expect(told('10.0.1.0/24')).toEqual(['10.0.1.0/24']);
    expect(view.disputes()).toHaveLength(6);
  });
});

describe('assessing a record', () => {
  test.each([
    ['10.0.128.0/18', 'ann', 'disputed'],
    ['10.0.128.0/17', 'ann', 'active'],
    ['10.0.128.0/18', 'eve', 'active'],
  ])(
    'considers pending records: if %s is granted back and %s coalesces the pool, the result is %s',
    (returned, writer, verdict) => {
      const view = viewOf(wholePool);
      const home = successorRecord([upperHalf], returned, 'ann');
      view.add(signedBy('bob', home));
      view.add(
        signedBy(
          writer,
          successorRecord([wholePool, home], '10.0.0.0/16', 'ann', { kind: 'coalesce' }),
        ),
      );
      expect(view.assess(signedBy('ann', upperHalf))).toBe(verdict);
      view.add(signedBy('eve', upperHalf));
      expect(view.assess(signedBy('ann', upperHalf))).toBe(verdict);
      expect(view.status(recordId(home))).toBe('pending');
      expect(view.add(signedBy('ann', upperHalf)).disputes.length > 0).toBe(verdict === 'disputed');
    },
  );

  test('predicts its status without changing the view', () => {
    const view = viewOf(wholePool);
    const before = view.canonicalBytes();
    expect(view.assess(signedBy('ann', upperHalf))).toBe('active');
    expect(view.assess(signedBy('eve', upperHalf))).toBe('pending');
    expect(view.assess(signedBy('bob', successorRecord([upperHalf], '10.0.128.0/18', 'cid')))).toBe(
      'pending',
    );
    expect(view.assess(signedBy('ann', { ...upperHalf, version: 7 }))).toBe('void');
    expect(view.canonicalBytes()).toEqual(before);
    expect(view.status(recordId(upperHalf))).toBeUndefined();
  });
});
