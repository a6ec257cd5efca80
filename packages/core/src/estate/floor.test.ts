import { describe, expect, it } from 'vitest';
import type { MemberId } from '../crypto/types.ts';
import { recordId } from '../entries/idsAndSignatures.ts';
import type { RecordBody, SignedRecord } from '../entries/types.ts';
import {
  applyChange,
  type Change,
  type Estate,
  firstEstate,
  floorFor,
  grantBody,
  isBelowFloor,
  type OutboxEntry,
  reclaimBodies,
  stamp,
} from './index.ts';

const network = `sha256:${'0'.repeat(64)}`;
const pool = 'default';
const block = '10.0.0.0/26';
const origin = '0'.repeat(64);

function signed(body: RecordBody, writer: MemberId): SignedRecord {
  return { type: 'ownership', body, writer, signature: new Uint8Array(64) };
}

function owning(member: MemberId): Estate {
  return firstEstate(member, [{ pool, prefix: block, version: 1, record: origin, use: 'reserve' }]);
}

/** The acceptance by `b` of the block with this number. */
function accept(from: MemberId, counter: number, at: number, generation = 0): Change {
  const prefix = `10.0.${at}.0/26`;
  const body = { network, pool, prefix, version: 2, owner: 'b', predecessors: [origin] };
  const record = signed({ ...body, kind: 'grant' }, from);
  return { kind: 'accept', from, counter, record, ...stamp(generation) };
}

const drop = (member: MemberId): Change => ({ kind: 'dropCounter', member });

function after(estate: Estate, ...changes: readonly Change[]): Estate {
  return changes.reduce((before, change) => {
    const changed = applyChange(before, change);
    if (!changed.ok) throw new Error(changed.error.message);
    return changed.value;
  }, estate);
}

function refusal(estate: Estate, change: Change): string | undefined {
  const changed = applyChange(estate, change);
  return changed.ok ? undefined : changed.error.code;
}

const empty = firstEstate('b', []);

describe('the generation floor of an estate', () => {
  it('is not stored while all grants are of generation 0', () => {
    expect(Object.keys(after(empty, accept('a', 1, 0)))).toEqual(Object.keys(empty));
  });

  it("rises above the highest generation accepted from a donor when that donor's grant counter is dropped", () => {
    const estate = after(empty, accept('a', 1, 0, 5), accept('a', 2, 1, 3), drop('a'));
    expect(estate).toEqual({ ...empty, holdings: estate.holdings, floor: 6 });
    expect(refusal(estate, accept('a', 1, 2, 5))).toBe('counter');
    expect(refusal(estate, accept('c', 1, 2, 5))).toBe('counter');
    expect(refusal(estate, accept('c', 1, 2, 6))).toBe(undefined);
  });

  it('never falls', () => {
    const estate = after(empty, accept('a', 1, 0, 5), accept('c', 1, 1), drop('a'), drop('c'));
    expect(estate.floor).toBe(6);
  });

  it('does not rise for a donor that already has a counter', () => {
    const estate = after(empty, accept('c', 1, 0), accept('a', 1, 1, 5), drop('a'));
    expect(floorFor(estate, 'c')).toBe(0);
    expect(after(estate, accept('c', 2, 2)).in).toEqual({ c: 2 });
  });

  it("still refuses a replayed old grant after the donor's counter was dropped and has started again", () => {
    const old = accept('a', 2, 1, 1);
    const estate = after(empty, accept('a', 1, 0), old, drop('a'), accept('a', 1, 2, 2));
    expect(refusal({ ...estate, holdings: [] }, old)).toBe('counter');
  });

  it('still applies to a donor whose dropped counter was recreated by an inheritance in a census', () => {
    const { record } = accept('a', 1, 3) as Change & { kind: 'accept' };
    const records = [signed({ ...record.body, kind: 'reclaim' }, 'b')];
    const estate = after(
      after(empty, accept('a', 1, 0, 2), drop('a'), { kind: 'shut', member: 'a' }),
      { kind: 'inherit', from: 'a', counter: 1, records },
    );
    expect(floorFor(estate, 'a')).toBe(3);
  });

  it('cannot be raised in a sealed estate, or without a counter to drop', () => {
    expect(refusal({ ...after(empty, accept('a', 1, 0)), sealed: true }, drop('a'))).toBe('sealed');
    expect(refusal(empty, drop('a'))).toBe('nothing');
  });

  it.each(['reclaim', 'seal'] as const)(
    'can be checked against a %s, which records its checkpoint generation in the outbox',
    (kind) => {
      const estate = owning('a');
      const records = reclaimBodies(estate, network, 'b', kind).map((body) => signed(body, 'b'));
      const { outbox } = after(estate, { kind, to: 'b', counter: 1, records, generation: 7 });
      expect(outbox).toEqual([{ to: 'b', counter: 1, record: records[0], generation: 7 }]);
    },
  );
});

/** All registers, and every grant that was ever written: each may arrive again at any time. */
interface World {
  readonly estates: readonly Estate[];
  readonly sent: readonly (OutboxEntry & { readonly from: MemberId })[];
}

/** What one register may do next. It grants in either generation, and drops any counter, as under a wrong checkpoint. */
function* changesOf(world: World, estate: Estate, grants: number): Generator<Change> {
  const { member, holdings, outbox } = estate;
  for (const other of world.estates.filter((each) => each !== estate)) {
    const to = other.member;
    const counter = (estate.out[to] ?? 0) + 1;
    if (holdings.length > 0 && world.sent.length < grants) {
      const record = signed(grantBody(estate, network, pool, block, to), member);
      for (const each of [0, 1]) yield { kind: 'grant', to, counter, record, ...stamp(each) };
    }
    yield drop(to);
    yield { kind: 'prune', member: to };
    yield { kind: 'acknowledged', to, counter: other.in[member] ?? 0 };
    for (const entry of outbox.filter((each) => each.to === to && other.sealed)) {
      if (entry.counter <= (other.in[member] ?? 0) || isBelowFloor(other, member, entry)) continue;
      const { body } = entry.record;
      const back = { ...body, version: body.version + 1, predecessors: [recordId(body)] };
      const record = signed({ ...back, owner: member, kind: 'take-back' }, member);
      yield { kind: 'takeBack', to, counter: entry.counter, record };
    }
  }
  for (const { to, ...grant } of world.sent) if (to === member) yield { kind: 'accept', ...grant };
  if (holdings.length === 0) yield { kind: 'seal', to: 'nobody', counter: 1, records: [] };
}

function keyOf({ estates, sent }: World): string {
  return JSON.stringify([
    estates.map((each) => [
      each.holdings[0]?.version,
      each.outbox.map(({ to, counter }) => to + counter),
      estates.map(({ member }) => [each.in[member], each.out[member], each.generations?.[member]]),
      each.floor,
      each.sealed,
    ]),
    sent.map(({ from, to, counter, generation }) => from + to + counter + generation),
  ]);
}

it.each([
  { members: 'ab', grants: 5 },
  { members: 'abc', grants: 3 },
])(
  'no two estates hold the same block in any interleaving of $grants grants among the members $members',
  (bounds) => {
    const estates = [...bounds.members].map((each, at) =>
      at ? firstEstate(each, []) : owning(each),
    );
    const open: World[] = [{ estates, sent: [] }];
    const seen = new Set<string>();
    for (let world = open.pop(); world !== undefined; world = open.pop()) {
      const holders = world.estates.filter(({ holdings }) => holdings.length > 0);
      if (holders.length > 1) expect.fail(`two holders in ${keyOf(world)}`);
      for (const [at, estate] of world.estates.entries()) {
        for (const change of changesOf(world, estate, bounds.grants)) {
          const changed = applyChange(estate, change);
          if (!changed.ok) continue;
          const written = change.kind === 'grant' ? changed.value.outbox.slice(-1) : [];
          const sent = [
            ...world.sent,
            ...written.map((each) => ({ ...each, from: estate.member })),
          ];
          const next = { estates: world.estates.with(at, changed.value), sent };
          const key = keyOf(next);
          if (!seen.has(key)) open.push(next);
          seen.add(key);
        }
      }
    }
    expect(seen.size).toBeGreaterThan(1_000);
  },
);
