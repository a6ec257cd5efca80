import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { formatPrefix, type Prefix, prefixOf } from '../address/index.ts';
import { reservedReason } from '../book/index.ts';
import {
  formatPoolFile,
  maxPoolFileBytes,
  parsePoolFile,
  withoutFence,
} from '../claims/layout/poolFile.ts';
import { fakeSigner, fakeVerify } from '../crypto/index.ts';
import { checkEntry, type SignedRegister } from '../entries/index.ts';
import { parsePoolSpec } from '../pool/index.ts';
import type { Pool } from '../pool/types.ts';
import { must } from '../result.ts';
import { coversAll, type Fence } from './fence.ts';
import { Fences } from './fences.ts';
import { withFence } from './published.ts';
import { maxHeldAddresses, type Statement, signStatement } from './statement.ts';
import {
  confirmingStatement,
  type FenceStep,
  type MigrationFacts,
  statementAfterStep,
  unconfirmedMembers,
} from './steps.ts';

const network = `sha256:${'0'.repeat(64)}`;
const whole = prefixOf('10.0.0.0/16');
const prefixes = (...texts: string[]): Prefix[] => texts.map(prefixOf);
const texts = (list: readonly Prefix[] = []): string[] => list.map(formatPrefix);

/** The operator O and the plain members A and B, who all have the same set at once. */
function cluster() {
  const [operators, departed, busy] = [new Set(['O']), new Set<string>(), new Set<string>()];
  const admissions = {
    wasAdmitted: (member: string) => member !== 'stranger',
    isAdmitted: (member: string) => !departed.has(member),
    mayOrder: (member: string) => operators.has(member) && !departed.has(member),
  };
  const epochs = { removals: [] as Pool[], epochFor: () => 2 * epochs.removals.length };
  const empty = () => new Fences(admissions, { isGone: () => false }, epochs, fakeVerify);
  const fences = empty();
  const entries: SignedRegister[] = [];
  const of = (self: string) => fences.of(self).get('pods') as Fence;
  const position = (self: string, recipients: string[] = []): MigrationFacts => ({
    ...fences.standings,
    self,
    pool: 'pods',
    prefix: whole,
    fence: of(self),
    hasAllocations: busy.has(self),
    members: () => ['O', 'A', 'B'].filter((member) => !departed.has(member)),
    everyMember: () => ['O', 'A', 'B'],
    recipients,
  });
  const state = (self: string, statement: Statement | undefined): void => {
    if (statement === undefined) return;
    const entry = signStatement(fakeSigner(self), network, statement);
    entries.push(entry);
    fences.add(entry);
  };
  const confirmAll = (): void => {
    for (const member of ['O', 'A', 'B', 'O', 'A', 'B'])
      state(member, confirmingStatement(position(member)));
  };
  const take = (self: string, step: FenceStep): void => {
    state(self, must(statementAfterStep(position(self), step)));
    confirmAll();
  };
  /** A statement that no honest member would make. */
  const forge = (self: string, fields: Partial<Statement>): void => {
    const honest = must(
      statementAfterStep({ ...position('O'), fence: undefined }, { step: 'begin', range: [whole] }),
    );
    state(self, { ...(honest as Statement), sequence: 100 + entries.length, ...fields });
  };
  const depart = (member: string): void => {
    departed.add(member);
    fences.recheck();
  };
  return {
    of,
    position,
    state,
    take,
    forge,
    confirmAll,
    depart,
    busy,
    entries,
    empty,
    fences,
    epochs,
  };
}

it("a pool's removal voids its fence, and the next pool of that name has only its own", () => {
  const { of, take, forge, epochs } = cluster();
  take('O', { step: 'begin', range: [whole] });
  expect(of('A').state).toBe('open');
  epochs.removals.push({ name: 'pods', prefix: '10.0.0.0/16', blockLength: 26, subnet: 'pool' });
  expect(of('A')).toBe(undefined);
  const range = prefixes('10.0.1.0/24');
  forge('O', { epoch: 2, sequence: 1, range, ordered: range });
  expect(texts(of('A').fenced)).toEqual(['10.0.1.0/24']);
});

describe('a member that is not an operator', () => {
  it('cannot start a new migration after an earlier one has ended', () => {
    const { take, forge, of } = cluster();
    take('A', { step: 'begin', range: [whole] });
    take('O', { step: 'end', force: true });
    for (const generation of [1, 2]) forge('B', { generation });
    expect(of('A')).toMatchObject({ state: 'ended', fenced: [] });
  });

  it('cannot fence a pool that is in use, even if the operator has no allocations', () => {
    const { forge, confirmAll, of, busy } = cluster();
    busy.add('A');
    forge('B', { held: prefixes('10.0.0.9/32') });
    confirmAll();
    for (const member of ['O', 'A'])
      expect(of(member)).toMatchObject({ state: 'none', fenced: [] });
  });

  it('cannot end a migration', () => {
    const { take, forge, of } = cluster();
    take('O', { step: 'begin', range: [whole] });
    forge('B', { isEnded: true, isInUse: true });
    expect(of('A').fenced).toEqual([whole]);
  });

  it('cannot make others publish endless confirmations by repeatedly changing its range', () => {
    const { forge, state, position, entries, of } = cluster();
    forge('A', { range: prefixes('10.0.0.0/32'), ordered: [], sequence: 1000 });
    forge('B', { range: prefixes('10.0.0.2/32'), ordered: [] });
    state('A', confirmingStatement(position('A')));
    forge('B', { range: prefixes('10.0.0.4/32'), ordered: [] });
    expect(confirmingStatement(position('A'))).toBeUndefined();
    expect([entries.length, texts(of('O').range)]).toEqual([4, ['10.0.0.0/16']]);
  });
});

describe('a fence statement', () => {
  it('is an entry of a type that every released agent accepts', () => {
    const { take, entries } = cluster();
    take('O', { step: 'begin', range: [whole] });
    expect(entries.map((entry) => must(checkEntry(entry)).type)).toEqual(Array(3).fill('register'));
  });

  it('is ignored if it comes from a non-member, was altered, or holds a prefix instead of an address', () => {
    const { forge, entries, empty, of } = cluster();
    forge('stranger', {});
    forge('O', { held: prefixes('10.0.0.0/24') });
    expect(of('A').state).toBe('none');
    forge('O', {});
    const entry = entries[2] as SignedRegister;
    const fences = empty();
    for (const at of entry.body.certificate.keys()) {
      const certificate = entry.body.certificate.map((byte, place) =>
        place === at ? byte ^ 1 : byte,
      );
      fences.add({ ...entry, body: { ...entry.body, certificate } });
    }
    expect(fences.of('A').size).toBe(0);
  });

  it('accepts held addresses up to the limit, and no more', () => {
    const { take, position } = cluster();
    take('O', { step: 'begin', range: [whole] });
    const first = prefixOf('fd00::/128');
    const held = Array.from({ length: maxHeldAddresses + 1 }, (_, at) => ({
      ...first,
      value: first.value + BigInt(at),
    }));
    expect(statementAfterStep(position('A'), { step: 'hold', held })).toMatchObject({
      error: { code: 'too-many' },
    });
    expect(statementAfterStep(position('A'), { step: 'hold', held: held.slice(1) }).ok).toBe(true);
  });
});

describe('a migration', () => {
  function imported() {
    const all = cluster();
    all.take('A', {
      step: 'begin',
      range: prefixes('10.0.1.0/24'),
      isPartial: true,
      isImport: true,
    });
    all.take('A', {
      step: 'imported',
      own: prefixes('10.0.1.0/24'),
      held: prefixes('10.0.1.1/32'),
    });
    return all;
  }

  it('gives the same fence whatever the order of its entries', async () => {
    const { take, entries, empty, of } = imported();
    take('A', { step: 'undo', range: prefixes('10.0.1.0/24') });
    take('O', { step: 'end', abandon: true });
    take('O', { step: 'begin', range: prefixes('10.0.128.0/17') });
    expect(texts(of('B').fenced)).toEqual(['10.0.1.1/32', '10.0.128.0/17']);
    const orders = fc.shuffledSubarray(entries, { minLength: entries.length });
    await fc.assert(
      fc.property(orders, (order) => {
        const fences = empty();
        for (const entry of order) fences.add(entry);
        expect(fences.of('B').get('pods')).toEqual(of('B'));
      }),
      { numRuns: 20 },
    );
  });

  it('publishes nothing for a repeated step', () => {
    const { position } = imported();
    const again: FenceStep = {
      step: 'imported',
      own: prefixes('10.0.1.0/24'),
      held: prefixes('10.0.1.1/32'),
    };
    expect(must(statementAfterStep(position('A'), again))).toBeUndefined();
  });

  it('lets neither of two nodes allocate where their own ranges overlap', () => {
    const { take, of } = imported();
    take('B', { step: 'imported', own: prefixes('10.0.1.128/25'), held: [] });
    expect([texts(of('A').own), texts(of('B').own)]).toEqual([['10.0.1.0/25'], []]);
  });

  it('cannot be ended while an import is unfinished, even with `force`', () => {
    const { take, position } = imported();
    take('B', { step: 'begin', range: [whole], isImport: true });
    const refused = statementAfterStep(position('O'), { step: 'end', force: true });
    expect(refused).toMatchObject({ error: { code: 'not-imported' } });
  });

  it('keeps the addresses of a departed member fenced until an operator ends it again', () => {
    const { take, depart, of } = imported();
    take('O', { step: 'end', force: true });
    depart('A');
    expect(texts(of('B').fenced)).toEqual(['10.0.1.1/32']);
    take('O', { step: 'end' });
    expect(of('B').fenced).toEqual([]);
  });

  it('keeps its state, open or ended, when its operator is revoked', () => {
    for (const state of ['open', 'ended']) {
      const { take, depart, of, busy } = cluster();
      busy.add('A');
      take('O', { step: 'begin', range: [whole] });
      if (state === 'ended') take('O', { step: 'end', force: true });
      depart('O');
      expect(of('A').state).toBe(state);
    }
  });

  it('awaits confirmation from a new owner of space even if only its donor knows of that member', () => {
    const { state, position } = cluster();
    state('A', must(statementAfterStep(position('A'), { step: 'begin', range: [whole] })));
    state('O', confirmingStatement(position('O', ['A', 'joiner'])));
    state('B', confirmingStatement(position('B')));
    expect(unconfirmedMembers(position('A'), false)).toEqual(['joiner']);
  });
});

describe('pool.json', () => {
  const pool = must(parsePoolSpec('pods=10.0.0.0/16,exclude=10.0.0.64/26'));

  it('is unchanged by a fence outside the pool', () => {
    expect(withFence(pool, prefixes('10.1.0.0/16'), [])).toBe(pool);
  });

  it('distinguishes fenced from excluded addresses, and an import bypasses only the fence', () => {
    const read = must(parsePoolFile(formatPoolFile(withFence(pool, [whole], []), 0)));
    const reasons = [read, withoutFence(read)].map((each) =>
      prefixes('10.0.0.70/32', '10.0.0.200/32').map((address) =>
        reservedReason(each, whole, address),
      ),
    );
    expect(reasons).toEqual([
      ['pool-excluded', 'fenced'],
      ['pool-excluded', undefined],
    ]);
  });

  it.each([
    ['10.0.0.0/16', 26, 4, true],
    ['fd00:1234:5678:9abc:def0:1234:5678:0/112', 122, 1000, false],
  ])(
    'fences thousands of addresses in %s within its size limit',
    (prefix, length, count, isExact) => {
      const large = must(parsePoolSpec(`pods=${prefix},block=${length}`));
      const first = prefixOf(prefix);
      const at = (offset: number, bits: number): Prefix => ({
        ...first,
        value: first.value + BigInt(offset),
        length: bits,
      });
      const held = Array.from({ length: 2000 }, (_, each) => at(each * 30 + 3, length + 6));
      const blocks = Array.from({ length: count }, (_, each) => at(each * 64, length));
      const text = formatPoolFile(withFence(large, held, blocks), 86_400_000);
      const { excluded = [] } = must(parsePoolFile(text));
      expect(text.length).toBeLessThanOrEqual(maxPoolFileBytes);
      expect(coversAll(excluded, held)).toBe(true);
      expect(coversAll(excluded, [at(4, length + 6)])).toBe(!isExact);
    },
  );
});
