// Pools that are removed, and whose names return: what the replicated set makes of their records, requests and changes.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { fakeSigner, toHex } from '../crypto/index.ts';
import { encodeEntry, entryId, recordId, signAddition, signProperties } from '../entries/index.ts';
import { addedRoots } from '../entries/poolAddition.ts';
import type { RecordBody, SignedAddition, SignedRecord } from '../entries/types.ts';
import { createView } from '../ownership/index.ts';
import { network, signedBy, successorRecord, wholePool } from '../ownership/testRecords.ts';
import type { Pool, Properties } from '../pool/types.ts';
import { Pools } from './pools.ts';

const authority = 'authority';
const pods: Pool = { name: 'pods', prefix: '10.9.0.0/20', blockLength: 26, subnet: 'pool' };
const half = '10.9.0.0/21';

function request(pool: Pool, sequence: number, writer = authority): SignedAddition {
  return signAddition(fakeSigner(writer), { network, sequence, pool });
}

function change(properties: Properties, sequence: number) {
  return signProperties(fakeSigner(authority), { network, pool: pods.name, sequence, properties });
}

/** The record by which the keystone's owner carries out a request. */
function carriedOut(addition: SignedAddition, keystone: RecordBody): SignedRecord {
  const fields = { kind: 'pool', adds: entryId(addition) } as const;
  const body = successorRecord([keystone], keystone.prefix, keystone.owner, fields);
  return { ...signedBy(keystone.owner, body), certificate: encodeEntry(addition) };
}

function granted(from: readonly RecordBody[], to: string): SignedRecord {
  return signedBy(from[0]?.owner ?? '', successorRecord(from, half, to, { pool: pods.name }));
}

function setOf(records: readonly SignedRecord[]) {
  const ever = new Set([authority]);
  const view = createView({ network, roots: [wholePool], authorities: ever });
  for (const record of records) view.add(record);
  return { view, pools: new Pools([], { current: [authority], ever }, view) };
}

const added = carriedOut(request(pods, 1), wholePool);
const lent = granted(addedRoots(added), 'bob');
const returned = granted([lent.body], wholePool.owner);
const removal = request({ ...pods, epoch: 1 }, 3);
const removed = carriedOut(removal, added.body);
const nextPods = { ...pods, blockLength: 24, subnet: 'block', epoch: 2 } as const;
const nextSequence = setOf([added, removed]).pools.nextSequence(pods);
const addedAgain = carriedOut(request(nextPods, nextSequence), removed.body);
const lentAgain = granted(addedRoots(addedAgain), 'cid');
const history = [added, lent, returned, removed, addedAgain, lentAgain];

test.each<[string, SignedRecord[], number]>([
  ['an honest history', history, 0],
  ['a double grant in the former pool', [...history, granted([lent.body], 'eve')], 1],
  ['a double grant in the new pool', [...history, granted(addedRoots(addedAgain), 'eve')], 1],
])('%s gives one view in any order', async (_, records, disputeCount) => {
  const orders = fc.shuffledSubarray(records, { minLength: records.length });
  const views = (await fc.sample(orders, { numRuns: 100 })).map((order) => setOf(order).view);
  expect(new Set(views.map((view) => toHex(view.canonicalBytes()))).size).toBe(1);
  expect(views[0]?.disputes()).toHaveLength(disputeCount);
});

test('a dispute resolution in the former pool takes nothing from the new one', () => {
  const holding = { prefix: half, record: recordId(lentAgain.body) };
  expect(setOf(history).view.lostTo([recordId(returned.body)], holding)).toEqual([]);
});

test('a removal that no authority has signed changes no owner', () => {
  const forged = carriedOut(request(removal.body.pool, 3, wholePool.owner), added.body);
  expect(setOf([added, lent, forged]).view.lookup(pods.name, half)?.owner).toBe('bob');
});

test('enabling a pool cancels its removal, even if it is disabled again', () => {
  const { pools } = setOf([added]);
  const isEndingAfter = (entry: Parameters<Pools['add']>[0]) => {
    pools.add(entry);
    return pools.current.get(pods.name)?.isEnding === true;
  };
  const entries = [
    removal,
    change({ disabled: true }, 2),
    change({ disabled: null }, 4),
    change({ disabled: true }, 5),
  ];
  expect(entries.map(isEndingAfter)).toEqual([false, true, false, false]);
});

test('the new pool has no property of the former one, even if that change arrives late', () => {
  const { pools } = setOf(history);
  pools.add(change({ disabled: true }, 9));
  expect(pools.current.get(pods.name)).toEqual(nextPods);
});

test('a name returns only with a prefix that contains its former one', () => {
  const { pools } = setOf([added, removed]);
  const preview = (prefix: string) => pools.previewAddition({ pool: { ...nextPods, prefix } });
  expect(preview('10.9.0.0/16').ok).toBe(true);
  expect(preview(half)).toMatchObject({
    error: { message: expect.stringContaining('another name') },
  });
});
