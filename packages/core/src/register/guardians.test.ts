import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  ballotAfter,
  type Candidate,
  chooseGuardians,
  compareBallots,
  effectiveSet,
  mayPropose,
  quorumOf,
  sameSet,
} from './index.ts';

function cluster(size: number, zones = 0): readonly Candidate[] {
  return Array.from({ length: size }, (_, index) => ({
    member: `m${index}`,
    store: `s${index}`,
    zone: zones === 0 ? '' : `z${index % zones}`,
  }));
}

const names = (members: readonly Candidate[], self = 'm0'): readonly string[] =>
  chooseGuardians(members, self).map(({ member }) => member);
const quorum = (members: readonly Candidate[]): number =>
  quorumOf({ epoch: 1, members: chooseGuardians(members, 'm0') });

describe('current guardians', () => {
  it('are preferred to newly drawn members', () => {
    const members = [...'abcdefgh'].map((member) => ({ member, store: 's', zone: '' }));
    const [first, second] = ['one', 'other'].map((seed) => chooseGuardians(members, 'a', seed));
    expect(first).not.toEqual(second);
    expect(chooseGuardians(members, 'a', 'other', first)).toEqual(first);
  });

  it('remain six as long as there are six other members', () => {
    const six = chooseGuardians(cluster(9), 'm0');
    const members = cluster(9).filter(
      (each) => each.member === 'm0' || six.some(({ member }) => member === each.member),
    );
    expect(chooseGuardians(members, 'm0', 'm0', six)).toEqual(six);
    expect(chooseGuardians(members.slice(0, 6), 'm0', 'm0', six)).toHaveLength(4);
  });

  it('are all kept when the choice is repeated with the same members, whatever their zones', async () => {
    const zones = fc.array(fc.constantFrom('', 'a', 'b', 'c', 'd'), {
      minLength: 5,
      maxLength: 14,
    });
    await fc.assert(
      fc.property(zones, (all) => {
        const members = all.map((zone, at) => ({ member: `m${at}`, store: 's', zone }));
        const first = chooseGuardians(members, 'm0');
        expect(chooseGuardians(members, 'm0', 'm0', first)).toEqual(first);
      }),
    );
  });

  it('are not chosen twice when guardians are spread over zones', () => {
    const members = cluster(9, 3);
    for (const one of chooseGuardians(members, 'm0')) {
      const chosen = chooseGuardians(members, 'm0', 'm0', [one]).map(({ member }) => member);
      expect([new Set(chosen).size, chosen.includes(one.member)]).toEqual([6, true]);
    }
  });
});

describe('the choice of guardians', () => {
  it.each([
    [1, 1, 1],
    [2, 1, 1],
    [3, 3, 2],
    [4, 4, 3],
    [5, 4, 3],
    [6, 4, 3],
    [8, 4, 3],
    [9, 6, 4],
    [50, 6, 4],
  ])(
    'gives a cluster of %i members %i guardians for each register, with a quorum of %i',
    (size, count, needed) => {
      const members = cluster(size);
      expect(names(members)).toHaveLength(count);
      expect(quorum(members)).toBe(needed);
      expect(names(members).includes('m0')).toBe(size < 5);
    },
  );

  it('takes two per zone with seven or more members in three zones', () => {
    const members = cluster(9, 3);
    const zones = names(members).map((name) => Number(name.slice(1)) % 3);
    expect(zones.sort()).toEqual([0, 0, 1, 1, 2, 2]);
    expect(quorum(members)).toBe(4);
    expect(names(cluster(6, 3))).toHaveLength(4);
    expect(names(cluster(8, 2))).toHaveLength(4);
    expect(new Set(names(cluster(8, 8))).size).toBe(4);
  });

  it('spreads guardians evenly over two zones', () => {
    const zones = names(cluster(20, 2)).map((name) => Number(name.slice(1)) % 2);
    expect(zones.sort()).toEqual([0, 0, 0, 1, 1, 1]);
    const few = names(cluster(8, 2)).map((name) => Number(name.slice(1)) % 2);
    expect(few.sort()).toEqual([0, 0, 1, 1]);
  });

  it('ignores the order of members, and changes by at most one guardian when a member leaves', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 6, max: 40 }), fc.nat(39), fc.nat(39), (size, gone, self) => {
        const members = cluster(size);
        const me = `m${self % size}`;
        const before = names(members, me);
        expect(names([...members].reverse(), me)).toEqual(before);
        const left = `m${gone % size}`;
        if (left === me || size === 6 || size === 9) return;
        const after = names(
          members.filter(({ member }) => member !== left),
          me,
        );
        const kept = before.filter((each) => after.includes(each)).length;
        expect(kept).toBe(before.length - (before.includes(left) ? 1 : 0));
      }),
    );
  });

  it('returns guardians sorted, with their store ids', async () => {
    await fc.assert(
      fc.property(fc.shuffledSubarray([...cluster(12, 3)], { minLength: 1 }), (members) => {
        const self = members[0]?.member as string;
        const chosen = chooseGuardians(members, self);
        expect(chosen.map(({ member }) => member)).toEqual(
          chosen.map(({ member }) => member).sort(),
        );
        for (const { member, store } of chosen) expect(store).toBe(member.replace('m', 's'));
      }),
    );
  });

  it('takes six instead of four for zone spread only if three zones each have two members besides the owner', () => {
    const zoned = (zones: readonly string[]): readonly Candidate[] =>
      zones.map((zone, index) => ({ member: `m${index}`, store: `s${index}`, zone }));
    const six = names(zoned(['', 'a', 'a', 'b', 'b', 'c', 'c']));
    expect(six).toEqual(['m1', 'm2', 'm3', 'm4', 'm5', 'm6']);
    expect(names(zoned(['a', 'a', 'a', 'b', 'b', 'c', 'c']))).toHaveLength(6);
    expect(names(zoned(['a', 'a', 'b', 'b', 'c', 'c', 'c']))).toHaveLength(4);
    expect(names(zoned(['a', '', '', 'b', 'b', 'c', 'c', '']))).toHaveLength(4);
    expect(names(zoned([...'abcd', ...'abcd', 'a']))).toHaveLength(6);
    const unnamed = names(zoned(['a', '', '', '', 'b', 'b', 'b', 'b']));
    expect(unnamed.filter((name) => ['m4', 'm5', 'm6', 'm7'].includes(name)).length).toBeLessThan(
      3,
    );
  });

  it('first takes one per zone, and treats a member without a zone as its own zone', () => {
    const large = [...'aabbb'].map((zone, at) => ({ member: `${zone}${at}`, store: 's', zone }));
    const of = (...zones: readonly string[]): readonly string[] => {
      const small = zones.map((zone, at) => ({ member: `${zone}_${at}`, store: 's', zone }));
      const self = { member: 'self', store: 's', zone: 'a' };
      return names([self, ...large, ...small], 'self').map((name) => name.slice(0, 1));
    };
    expect(of('c', 'd')).toEqual(['a', 'b', 'c', 'd']);
    expect(of('', '')).toEqual(['_', '_', 'a', 'b']);
  });

  it('spreads registers evenly over the members', () => {
    const members = cluster(40);
    const duties = new Map<string, number>();
    for (const { member } of members) {
      for (const each of names(members, member)) duties.set(each, (duties.get(each) ?? 0) + 1);
    }
    expect(Math.max(...duties.values())).toBeLessThan(16);
  });
});

describe('ballots and sets', () => {
  it('ballots sort by counter, then proposer, then boot nonce', () => {
    const ballots = [
      { counter: 1, proposer: 'b', bootNonce: 'n' },
      { counter: 2, proposer: 'a', bootNonce: 'm' },
      { counter: 2, proposer: 'a', bootNonce: 'n' },
      { counter: 2, proposer: 'b', bootNonce: 'a' },
      ballotAfter(2, 'a', 'a'),
    ];
    expect([...ballots].reverse().sort(compareBallots)).toEqual(ballots);
    expect([...ballots].sort(compareBallots)).toEqual(ballots);
  });

  it("guardian sets are equal in any order, and an empty set means the owner's store", () => {
    const a = { member: 'a', store: '1' };
    const b = { member: 'b', store: '2' };
    expect(sameSet({ epoch: 1, members: [a, b] }, { epoch: 1, members: [b, a] })).toBe(true);
    expect(sameSet({ epoch: 1, members: [a] }, { epoch: 2, members: [a] })).toBe(false);
    expect(sameSet({ epoch: 1, members: [a] }, { epoch: 1, members: [{ ...a, store: '2' }] })).toBe(
      false,
    );
    const odd = { epoch: 1, members: [{ ...a, member: '1a' }] };
    expect(sameSet(odd, { epoch: 11, members: [a] })).toBe(false);
    expect(effectiveSet({ epoch: 1, members: [] }, 'a', '1')).toEqual({ epoch: 1, members: [a] });
    expect(effectiveSet({ epoch: 1, members: [b] }, 'a', '1')).toEqual({ epoch: 1, members: [b] });
  });

  it('only the owner and the current or next guardians may propose', () => {
    const next = { epoch: 2, members: [{ member: 'b', store: '2' }] };
    const sets = [undefined, { epoch: 1, members: [{ member: 'a', store: '1' }] }, next];
    const may = ['x', 'a', 'b', 'c'].filter((member) => mayPropose('x', sets, member));
    expect(may).toEqual(['x', 'a', 'b']);
  });
});
