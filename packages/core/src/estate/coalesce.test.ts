import { expect, it } from 'vitest';
import { fakeSigner } from '../crypto/index.ts';
import { recordId, signRecord } from '../entries/idsAndSignatures.ts';
import type { RecordBody } from '../entries/types.ts';
import { applyChange, coalesceBodies, type Estate, firstEstate, type Holding } from './index.ts';

const network = `sha256:${'0'.repeat(64)}`;

/** A holding by the record with this number, which is also its version. */
function held(prefix: string, number: number, use: Holding['use'] = 'reserve'): Holding {
  return { pool: 'p', prefix, version: number, record: `${number}`.padStart(64, '0'), use };
}

const estateOf = (...holdings: Holding[]): Estate => firstEstate('a', holdings);
const dueIn = (estate: Estate) => coalesceBodies(estate, network);
const apply = (estate: Estate, body: RecordBody) =>
  applyChange(estate, { kind: 'coalesce', record: signRecord(fakeSigner('a'), body) });

function applyAll(estate: Estate): Estate {
  return dueIn(estate).reduce((before, body) => {
    const after = apply(before, body);
    if (!after.ok) throw new Error(after.error.message);
    return after.value;
  }, estate);
}

const parts = [
  held('10.0.0.0/26', 2, 'committed'),
  held('10.0.0.64/26', 7),
  held('10.0.0.128/25', 3),
] as const;

it('coalescing puts three pieces under one record, and leaves open blocks open', () => {
  const [body] = dueIn(estateOf(...parts)) as [RecordBody];
  expect(body).toMatchObject({ kind: 'coalesce', owner: 'a', prefix: '10.0.0.0/24', version: 8 });
  const after = applyAll(estateOf(...parts));
  expect(after.holdings).toEqual(
    parts.map((each) => ({ ...each, version: 8, record: recordId(body) })),
  );
  expect(after.unpublished?.map((record) => record.body)).toEqual([body]);
  expect(dueIn(after)).toEqual([]);
});

it('does not coalesce a prefix with only two records, however many holdings it has', () => {
  expect(dueIn(estateOf(parts[0], held('10.0.0.64/26', 2), parts[2]))).toEqual([]);
});

it('an owner coalesces neither a block in hold-down nor across pools', () => {
  expect(dueIn(estateOf({ ...parts[0], use: 'resting' }, parts[1], parts[2]))).toEqual([]);
  expect(dueIn(estateOf(parts[0], parts[1], { ...parts[2], pool: 'q' }))).toEqual([]);
});

it('an owner coalesces 64 records in two rounds, with at most 16 predecessors each', () => {
  const estate = estateOf(
    ...Array.from({ length: 64 }, (_, at) => held(`10.0.${at}.0/24`, at + 1)),
  );
  expect(dueIn(estate).map(({ predecessors }) => predecessors.length)).toEqual([16, 16, 16, 16]);
  expect(applyAll(applyAll(estate)).holdings).toMatchObject([
    { prefix: '10.0.0.0/18', version: 66 },
  ]);
});

it.each<[string, Holding[], Partial<RecordBody>, string]>([
  ['a part is gone', [parts[0], parts[1], held('10.0.0.128/26', 3)], {}, 'not-reserve'],
  ['nothing is left', [], {}, 'not-reserve'],
  [
    'a part is in hold-down',
    [parts[0], parts[1], { ...parts[2], use: 'resting' }],
    {},
    'not-reserve',
  ],
  ['a part has another record', [parts[0], parts[1], held('10.0.0.128/25', 5)], {}, 'record'],
  ['it names another owner', [...parts], { owner: 'b' }, 'record'],
  ['it is of another kind', [...parts], { kind: 'grant' }, 'record'],
  ['its version is too high', [...parts], { version: 9 }, 'record'],
])('an estate refuses a coalesce record if %s', (_, holdings, other, code) => {
  const [body] = dueIn(estateOf(...parts)) as [RecordBody];
  expect(apply(estateOf(...holdings), { ...body, ...other })).toMatchObject({ error: { code } });
});
