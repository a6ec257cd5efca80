// Properties of the ownership view over random histories of two tiny pools, with Byzantine records and any order of arrival.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  comparePrefix,
  covers,
  enclosingPrefix,
  formatPrefix,
  overlaps,
  prefixOf,
  sizeOf,
  splitInto,
} from '../address/index.ts';
import { recordId } from '../entries/index.ts';
import type { RecordBody, SignedRecord } from '../entries/types.ts';
import { type History, history } from '../testing/arbitraries/index.ts';
import { createView } from './index.ts';
import type { Ownership, OwnershipView } from './types.ts';

const owners = ['ann', 'bob', 'cid'] as const;
const [born] = (await fc.sample(history(), { numRuns: 1 })) as [History];
const { network } = born;
/** The view sorts pools by name, whatever the order of the root records. */
const roots = born.roots.toReversed();
const histories = history().map(({ records }) => records);

function viewOf(records: readonly SignedRecord[]): OwnershipView {
  const view = createView({ network, roots });
  for (const record of records) view.add(record);
  return view;
}

function piecesOf(view: OwnershipView): readonly Ownership[] {
  return view.pools.flatMap((pool) => [...view.pieces(pool)]);
}

/** Who has each address, as text. */
function addressMap(view: OwnershipView): ReadonlyMap<string, string> {
  const map = new Map<string, string>();
  for (const { pool, prefix, record, disputed } of piecesOf(view)) {
    const whole = prefixOf(prefix);
    for (const each of splitInto(whole, whole.family === 4 ? 32 : 128)) {
      map.set(`${pool} ${formatPrefix(each)}`, `${record} ${disputed}`);
    }
  }
  return map;
}

function inOrder(pieces: readonly Ownership[]): readonly Ownership[] {
  return [...pieces].sort(
    (a, b) =>
      (a.pool < b.pool ? -1 : a.pool > b.pool ? 1 : 0) ||
      comparePrefix(prefixOf(a.prefix), prefixOf(b.prefix)),
  );
}

test('a view has the same bytes for any order and repetition of its records', async () => {
  const orders = histories.chain((records) =>
    fc.tuple(
      fc.constant(records),
      fc.shuffledSubarray([...records, ...records.slice(0, 2)], { minLength: records.length + 1 }),
    ),
  );
  await fc.assert(
    fc.property(orders, ([records, shuffled]) => {
      const all = [...shuffled, ...records];
      const [one, other] = [viewOf(records), viewOf(all)];
      expect(other.canonicalBytes()).toEqual(one.canonicalBytes());
      expect(other.disputes()).toEqual(one.disputes());
      for (const { body } of all) {
        expect(other.status(recordId(body))).toBe(one.status(recordId(body)));
      }
    }),
    { numRuns: 150 },
  );
});

test('pieces are sorted, maximal and cover each address once, and all other queries agree with them', async () => {
  await fc.assert(
    fc.property(histories, (records) => {
      const view = viewOf(records);
      const pieces = piecesOf(view);
      expect(pieces).toEqual(inOrder(pieces));
      expect(addressMap(view).size).toBe(8 + 4);
      for (const pool of view.pools) {
        const shares = new Map<string, bigint>();
        for (const { owner, prefix } of view.pieces(pool)) {
          shares.set(owner, (shares.get(owner) ?? 0n) + sizeOf(prefixOf(prefix)));
        }
        expect(view.shares(pool)).toEqual(shares);
      }
      for (const owner of owners) {
        expect([...view.ownedBy(owner)]).toEqual(pieces.filter((each) => each.owner === owner));
      }
      for (const piece of pieces) {
        const { family, value } = prefixOf(piece.prefix);
        const address = formatPrefix({ family, value, length: family === 4 ? 32 : 128 });
        expect(view.lookup(piece.pool, address)).toEqual(piece);
        const next = pieces[pieces.indexOf(piece) + 1];
        const half = prefixOf(piece.prefix);
        const other = next === undefined ? half : prefixOf(next.prefix);
        const isHalf = half.length === other.length && next?.pool === piece.pool && half !== other;
        const isSplit = isHalf && covers(enclosingPrefix(half, half.length - 1), other);
        if (isSplit)
          expect([next?.record, next?.disputed]).not.toEqual([piece.record, piece.disputed]);
      }
      for (const body of [...roots, ...records.map((record) => record.body)]) {
        const owns = pieces.some(({ record }) => record === recordId(body));
        expect(view.status(recordId(body)) === 'active').toBe(owns);
      }
    }),
    { numRuns: 150 },
  );
});

test('a piece is marked as disputed exactly if a reported dispute between two records overlaps it', async () => {
  await fc.assert(
    fc.property(histories, (records) => {
      const view = viewOf(records);
      const disputes = view.disputes();
      for (const { pool, prefix, disputed } of piecesOf(view)) {
        const isTold = disputes.some(
          (each) => each.pool === pool && overlaps(prefixOf(each.prefix), prefixOf(prefix)),
        );
        expect(disputed).toBe(isTold);
      }
      const bodies = new Map(
        [...roots, ...records.map(({ body }) => body)].map((b) => [recordId(b), b]),
      );
      for (const { prefix, records: ids, signer } of disputes) {
        expect([...ids]).toEqual([...new Set(ids)].sort());
        for (const id of ids) {
          const { predecessors, prefix: own } = bodies.get(id) as RecordBody;
          expect(covers(prefixOf(own), prefixOf(prefix))).toBe(true);
          expect(predecessors.map((each) => bodies.get(each)?.owner)).toContain(signer);
        }
      }
    }),
    { numRuns: 150 },
  );
});

test('add reports exactly the pieces that changed, and assess predicts its outcome', async () => {
  await fc.assert(
    fc.property(histories, (records) => {
      const view = createView({ network, roots });
      for (const record of records) {
        const id = recordId(record.body);
        const [was, before, known] = [view.assess(record), addressMap(view), view.status(id)];
        const { changed, disputes } = view.add(record);
        const after = addressMap(view);
        const differ = [...after.keys()].filter((key) => after.get(key) !== before.get(key));
        const touched = changed.filter((piece) =>
          differ.some((key) => {
            const [pool, address] = key.split(' ') as [string, string];
            return pool === piece.pool && covers(prefixOf(piece.prefix), prefixOf(address));
          }),
        );
        expect(changed).toEqual(inOrder(changed));
        expect(touched).toEqual(changed);
        const told = changed.flatMap(({ pool, prefix }) =>
          [...splitInto(prefixOf(prefix), prefix.includes(':') ? 128 : 32)].map(
            (each) => `${pool} ${formatPrefix(each)}`,
          ),
        );
        expect(differ.filter((key) => !told.includes(key))).toEqual([]);
        const status = view.status(id);
        if (was === 'void' || was === 'pending') expect(status).toBe(was);
        else expect(['active', 'dominated']).toContain(status);
        if (known === undefined && was === 'disputed') expect(disputes.length).toBeGreaterThan(0);
        if (was === 'active')
          expect(disputes.filter((each) => each.records.includes(id))).toEqual([]);
        expect(view.assess(record) === 'disputed').toBe(
          view.disputes().some((each) => each.records.includes(id)),
        );
      }
    }),
    { numRuns: 150 },
  );
});
