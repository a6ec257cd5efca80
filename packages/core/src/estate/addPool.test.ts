// How adding a pool changes the estate of the keystone's owner.
import { describe, expect, it } from 'vitest';
import { fakeSigner } from '../crypto/index.ts';
import { encodeEntry, entryId, recordId, signAddition, signRecord } from '../entries/index.ts';
import type { RecordBody } from '../entries/types.ts';
import { must } from '../result.ts';
import { applyChange, type Change, firstEstate, type Holding } from './index.ts';

const network = `sha256:${'0'.repeat(64)}`;
const root = '1'.repeat(64);
const keystone: Holding = {
  pool: 'p',
  prefix: '10.0.0.0/26',
  version: 3,
  record: root,
  use: 'committed',
};
const neighbour: Holding = {
  pool: 'p',
  prefix: '10.0.1.0/24',
  version: 1,
  record: root,
  use: 'reserve',
};
const estate = firstEstate('a', [keystone, neighbour]);

/** The change that adds `more`, by a record that follows the keystone's unless `change` says otherwise. */
function adding(prefix = '10.9.0.0/20', change: Partial<RecordBody> = {}): Change {
  const pool = { name: 'more', prefix, blockLength: 26, subnet: 'pool' } as const;
  const request = signAddition(fakeSigner('authority'), { network, sequence: 1, pool });
  const body: RecordBody = {
    network,
    pool: 'p',
    prefix: keystone.prefix,
    version: 4,
    owner: 'a',
    predecessors: [root],
    kind: 'pool',
    adds: entryId(request),
    ...change,
  };
  const record = { ...signRecord(fakeSigner('a'), body), certificate: encodeEntry(request) };
  return { kind: 'addPool', record };
}

describe('adding a pool', () => {
  it('puts the whole pool into the reserve, and gives the keystone a new, unpublished record', () => {
    const change = adding();
    const after = must(applyChange(estate, change));
    if (change.kind !== 'addPool') throw new Error('another change');
    const { record } = change;
    expect(after.holdings).toHaveLength(3);
    expect(after.holdings).toContainEqual(neighbour);
    expect(after.holdings).toContainEqual({
      ...keystone,
      version: 4,
      record: recordId(record.body),
    });
    const [added] = after.holdings.filter(({ pool }) => pool === 'more');
    expect(added).toMatchObject({ prefix: '10.9.0.0/20', version: 1, use: 'reserve' });
    expect(added?.record).toMatch(/^[0-9a-f]{64}$/);
    expect(after.unpublished).toEqual([record]);
  });

  it.each<[string, Partial<RecordBody>]>([
    ['lies in another pool', { pool: 'q' }],
    ['names a prefix that is not exactly one holding', { prefix: '10.0.0.0/25' }],
    ['skips a version', { version: 5 }],
    ['has another predecessor', { predecessors: ['2'.repeat(64)] }],
    ['names another owner', { owner: 'b' }],
    ['refers to another pool request', { adds: '3'.repeat(64) }],
  ])('is refused if the record %s', (_, change) => {
    expect(applyChange(estate, adding('10.9.0.0/20', change))).toMatchObject({
      error: { code: 'record' },
    });
  });

  it('is refused if the pool overlaps a holding', () => {
    expect(applyChange(estate, adding('10.0.1.0/25'))).toMatchObject({
      error: { code: 'overlap', message: expect.stringContaining('10.0.1.0/24 of pool p') },
    });
  });
});

describe('yielding a prefix in a dispute resolution', () => {
  const gives = (prefix: string, pool = 'p'): Change => ({ kind: 'yield', pool, prefix });

  it('removes only that prefix from the holdings', () => {
    const after = must(applyChange(estate, gives('10.0.1.0/25')));
    expect(after.holdings.map(({ prefix }) => prefix)).toEqual(['10.0.0.0/26', '10.0.1.128/25']);
    expect({ ...after, holdings: [] }).toEqual({ ...estate, holdings: [] });
  });

  it.each([
    ['10.0.2.0/24', 'p'],
    ['10.0.1.0/24', 'q'],
  ])('is refused if no part of %s is held in pool %s', (prefix, pool) => {
    expect(applyChange(estate, gives(prefix, pool))).toMatchObject({ error: { code: 'nothing' } });
  });
});
