import { describe, expect, it } from 'vitest';
import { fakeSigner } from '../crypto/index.ts';
import { recordId, signRecord } from '../entries/idsAndSignatures.ts';
import type { RecordKind, SignedRecord } from '../entries/types.ts';
import { must } from '../result.ts';
import { applyChange, type Change, type Estate, firstEstate } from './index.ts';

const network = `sha256:${'ab'.repeat(32)}`;
const root = '0'.repeat(64);

function record(prefix: string, owner: string, kind: RecordKind = 'reclaim'): SignedRecord {
  const body = { network, pool: 'default', prefix, version: 2, owner, predecessors: [root], kind };
  return signRecord(fakeSigner('w'), body);
}

const estate = firstEstate('m', [
  { pool: 'default', prefix: '10.0.0.0/24', version: 1, record: root, use: 'reserve' },
]);
const grant = record('10.0.0.0/26', 'x', 'grant');

function after(start: Estate, ...changes: readonly Change[]): Estate {
  return changes.reduce((before, change) => must(applyChange(before, change)), start);
}

function codeOf(start: Estate, change: Change): string {
  const changed = applyChange(start, change);
  return changed.ok ? 'ok' : changed.error.code;
}

const given: Change = { kind: 'grant', to: 'x', counter: 1, record: grant };
const shut: Change = { kind: 'shut', member: 'x' };
const inherited = [record('10.0.8.0/25', 'm'), record('10.0.9.0/24', 'm')];
const inherit: Change = { kind: 'inherit', from: 'x', counter: 1, records: inherited, rest: true };

describe('barring a force-forgotten member', () => {
  it('removes the grants to it from the outbox, and keeps their records until they are published', () => {
    const closed = after(estate, given, shut);
    expect(closed).toMatchObject({ outbox: [], shut: ['x'], unpublished: [grant] });
    const ids = [recordId(grant.body)];
    const told = after(closed, { kind: 'published', records: ids });
    expect('unpublished' in told).toBe(false);
    expect(codeOf(told, { kind: 'published', records: ids })).toBe('nothing');
  });

  it('makes the estate refuse grants to and from it, and reclaims by it', () => {
    const closed = after(estate, shut);
    const from = { kind: 'accept', from: 'x', counter: 1 } as const;
    expect(codeOf(closed, { ...from, record: record('10.0.8.0/24', 'm', 'grant') })).toBe('shut');
    expect(codeOf(closed, given)).toBe('shut');
    const records = [record('10.0.0.0/24', 'x')];
    expect(codeOf(closed, { kind: 'reclaim', to: 'x', counter: 1, records })).toBe('shut');
    expect(codeOf(closed, shut)).toBe('nothing');
    expect(codeOf(estate, { kind: 'shut', member: 'm' })).toBe('not-owner');
  });

  it('gives the same estate in whatever order members are barred', () => {
    const one = after(estate, shut, { kind: 'shut', member: 'a' });
    expect(one).toEqual(after(estate, { kind: 'shut', member: 'a' }, shut));
  });
});

describe('an inheritance by census', () => {
  it('puts the space in hold-down, advances the grant counter, and keeps its records as unpublished', () => {
    const heir = after(estate, shut, inherit);
    expect(heir.holdings.map(({ prefix, use }) => `${prefix} ${use}`)).toEqual([
      '10.0.0.0/24 reserve',
      '10.0.8.0/25 resting',
      '10.0.9.0/24 resting',
    ]);
    expect(heir.in).toEqual({ x: 2 });
    expect(heir.unpublished).toEqual(inherited);
    expect(codeOf(heir, inherit)).toBe('counter');
  });

  it.each<[string, Estate, Change, string]>([
    ['from a member that is not barred', estate, inherit, 'shut'],
    [
      'with the wrong counter',
      after(estate, shut),
      { ...inherit, counter: 2 } as Change,
      'counter',
    ],
    ['without records', after(estate, shut), { ...inherit, records: [] } as Change, 'counter'],
    [
      'with a grant record',
      after(estate, shut),
      { ...inherit, records: [record('10.0.8.0/24', 'm', 'grant')] } as Change,
      'record',
    ],
    [
      'for another heir',
      after(estate, shut),
      { ...inherit, records: [record('10.0.8.0/24', 'y')] } as Change,
      'not-owner',
    ],
    [
      'whose last record overlaps a holding',
      after(estate, shut),
      { ...inherit, records: [...inherited, record('10.0.0.0/25', 'm')] } as Change,
      'overlap',
    ],
  ])('%s is refused entirely', (_name, start, change, code) => {
    expect(codeOf(start, change)).toBe(code);
  });

  it("keeps its unpublished records when the heir's register is sealed", () => {
    const heir = after(estate, shut, inherit);
    const records = heir.holdings.map(({ prefix, version, record: before }) =>
      signRecord(fakeSigner('h'), {
        network,
        pool: 'default',
        prefix,
        version: version + 1,
        owner: 'h',
        predecessors: [before],
        kind: 'reclaim',
      }),
    );
    const sealed = after(heir, { kind: 'seal', to: 'h', counter: 1, records });
    expect(sealed.unpublished).toEqual(inherited);
    const ids = inherited.map(({ body }) => recordId(body));
    expect(after(sealed, { kind: 'published', records: ids }).unpublished).toBeUndefined();
  });
});

describe('with grants in flight to two members', () => {
  const second = record('10.0.0.64/26', 'y', 'grant');
  const both = after(estate, given, { kind: 'grant', to: 'y', counter: 1, record: second });

  it('barring one leaves the grant to the other in the outbox', () => {
    const closed = after(both, shut);
    expect(closed.outbox.map(({ to }) => to)).toEqual(['y']);
    expect(closed.unpublished).toEqual([grant]);
  });

  it('after both are barred, their records can be marked as published one at a time', () => {
    const closed = after(both, shut, { kind: 'shut', member: 'y' });
    const told = after(closed, { kind: 'published', records: [recordId(grant.body)] });
    expect(told.unpublished).toEqual([second]);
  });

  it('an inheritance without records is refused', () => {
    expect(codeOf(after(estate, shut), { ...inherit, records: [] } as Change)).toBe('counter');
  });
});
