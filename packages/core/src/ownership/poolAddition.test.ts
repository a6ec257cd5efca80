// Records that add pools: which member may write them, and that their order of arrival does not matter.
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { fakeSigner, fakeVerify, toHex } from '../crypto/index.ts';
import {
  encodeEntry,
  entryId,
  recordId,
  signAddition,
  signRecord,
  verifyEntry,
} from '../entries/index.ts';
import { addedRoots } from '../entries/poolAddition.ts';
import type { RecordBody, SignedAddition, SignedRecord } from '../entries/types.ts';
import { createView } from './index.ts';
import {
  formatPieces,
  network,
  signedBy,
  successorRecord,
  upperHalf,
  wholePool,
} from './testRecords.ts';

function request(name: string, prefix: string, writer: string = 'authority'): SignedAddition {
  const blockLength = prefix.includes(':') ? 122 : 26;
  const pool = { name, prefix, blockLength, subnet: 'pool' } as const;
  return signAddition(fakeSigner(writer), { network, sequence: 1, pool });
}

/** What the owner of `before` writes to add a pool over this part of it. */
function adding(
  addition: SignedAddition,
  before: RecordBody = wholePool,
  prefix: string = before.prefix,
  change: Partial<RecordBody> = {},
): SignedRecord {
  const adds = entryId(addition);
  const body = successorRecord([before], prefix, before.owner, { kind: 'pool', adds, ...change });
  return {
    ...signRecord(fakeSigner(before.owner), body),
    certificate: encodeEntry(addition),
  };
}

const more = adding(request('more', '10.9.0.0/20'));
const [root] = addedRoots(more) as [RecordBody];
const third = adding(request('third', 'fd09::/112'), more.body);
const history: readonly SignedRecord[] = [
  more,
  signedBy('ann', successorRecord([root], '10.9.0.0/21', 'bob', { pool: 'more' })),
  third,
  signedBy('ann', successorRecord([third.body], '10.0.0.0/17', 'cid')),
  signedBy('ann', successorRecord(addedRoots(third), 'fd09::/113', 'cid', { pool: 'third' })),
];

test('the owner of the keystone owns all of a pool that it adds, and can grant from it', () => {
  const view = createView({ network, roots: [wholePool] });
  const [first] = history.map((record) => formatPieces(view.add(record).changed));
  expect(first).toEqual(['10.0.0.0/16 @2 ann', '10.9.0.0/20 @1 ann']);
  expect(view.pools).toEqual(['default', 'more', 'third']);
  expect(formatPieces(view.pieces('more'))).toEqual(['10.9.0.0/21 @2 bob', '10.9.8.0/21 @1 ann']);
  expect(formatPieces(view.pieces('third'))).toEqual([
    'fd09::/113 @2 cid',
    'fd09::8000/113 @1 ann',
  ]);
  expect(view.lookup('default', '10.0.0.0/32')).toMatchObject({ owner: 'cid', version: 4 });
  expect(view.lookup('more', '10.9.0.0/32')).toMatchObject({ owner: 'bob', version: 2 });
  expect(view.added.map(({ addition }) => addition.body.pool.name)).toEqual(['more', 'third']);
  expect(view.disputes()).toEqual([]);
});

test('the view does not depend on the order of arrival, even if the owner adds two pools with one name', async () => {
  const entries = [...history, adding(request('more', '10.9.0.0/19'))];
  const whole = { minLength: entries.length, maxLength: entries.length };
  const views = (await fc.sample(fc.shuffledSubarray(entries, whole), { numRuns: 60 })).map(
    (order) => {
      const view = createView({ network, roots: [wholePool] });
      for (const record of order) view.add(record);
      return `${toHex(view.canonicalBytes())} ${view.added.length}`;
    },
  );
  expect(new Set(views).size).toBe(1);
});

test('a pool request that is carried out twice adds one pool, and pools are listed by name', () => {
  const view = createView({ network, roots: [wholePool] });
  const annex = adding(request('annex', '10.9.0.0/20'));
  const grant = successorRecord(addedRoots(annex), '10.9.0.0/21', 'bob', { pool: 'annex' });
  const again = adding(request('annex', '10.9.0.0/20'), annex.body);
  for (const record of [annex, signedBy('ann', grant), again]) view.add(record);
  expect(view.pools).toEqual(['annex', 'default']);
  expect(formatPieces(view.pieces('annex'))).toEqual(['10.9.0.0/21 @2 bob', '10.9.8.0/21 @1 ann']);
});

test('a pool of the genesis stays as it is, also when a record adds one of its name', () => {
  const view = createView({ network, roots: [wholePool] });
  view.add(adding(request('default', '10.9.0.0/20')));
  expect(formatPieces(view.pieces('default'))).toEqual(['10.0.0.0/16 @2 ann']);
});

test('if two pools were added under one name, upholding one makes the holders of the other lose their space', () => {
  const view = createView({ network, roots: [wholePool] });
  const other = adding(request('more', '10.9.0.0/19'));
  for (const record of [more, other]) view.add(record);
  const held = { prefix: root.prefix, record: recordId(root) };
  const [wider] = addedRoots(other).map(recordId) as [string];
  expect(view.lostTo([wider], held)).toEqual(['10.9.0.0/20']);
  expect(view.lostTo([held.record], held)).toEqual([]);
});

describe('a record that adds a pool is void', () => {
  const addition = request('more', '10.9.0.0/20');
  const { certificate: _, ...bare } = more;
  const twin = { ...wholePool, pool: 'twin' };
  test.each<[string, SignedRecord]>([
    ['does not cover the keystone', adding(addition, wholePool, '10.0.128.0/17')],
    [
      "covers the keystone's address in another pool",
      adding(addition, twin, twin.prefix, { pool: 'twin' }),
    ],
    ['is written by the owner of other space', adding(addition, upperHalf)],
    ['changes the owner', adding(addition, wholePool, wholePool.prefix, { owner: 'eve' })],
    ["lacks the authority's request", bare],
    [
      'carries another request than the one that it names',
      { ...more, certificate: encodeEntry(request('x', '10.9.0.0/20')) },
    ],
    ['adds an invalid pool', adding(request('more', '127.0.0.0/20'))],
  ])('if it %s', (_what, record) => {
    const view = createView({ network, roots: [wholePool, twin] });
    view.add(signedBy('ann', upperHalf));
    view.add(record);
    expect(view.status(recordId(record.body))).toBe('void');
    expect(view.pools).toEqual(['default', 'twin']);
  });
});

test('a record that adds a pool verifies only with a validly signed request', () => {
  expect(verifyEntry(more, fakeVerify)).toBe(true);
  const forged = {
    ...request('more', '10.9.0.0/20'),
    signature: fakeSigner('eve').sign(Uint8Array.of(1)),
  };
  expect(verifyEntry(adding(forged), fakeVerify)).toBe(false);
  const { certificate: _, ...bare } = more;
  expect(verifyEntry(bare, fakeVerify)).toBe(false);
});
