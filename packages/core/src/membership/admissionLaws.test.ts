// Any set of admissions, revocations and votes gives the roles of the reference model, in any order.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { MembershipEntry } from '../entries/types.ts';
import { Admissions, provesAdmission } from './admissions.ts';
import { admit, referenceRole, revoke, roots, vote } from './testAdmissions.ts';

const everybody = ['A', 'B', 'F', 'a', 'b', 'c', 'd'];
const who = fc.constantFrom(...everybody);
const sequence = fc.integer({ min: 1, max: 3 });
const entry: fc.Arbitrary<MembershipEntry> = fc.oneof(
  {
    weight: 6,
    arbitrary: fc
      .tuple(who, who, fc.constantFrom('member', 'sponsor', 'operator'), sequence)
      .map((each) => admit(...each)),
  },
  { weight: 1, arbitrary: fc.tuple(who, who).map((each) => revoke(...each)) },
  {
    weight: 2,
    arbitrary: fc
      .tuple(who, fc.constantFrom(2, 3), fc.constantFrom(['A', 'B'], ['B'], ['A', 'B', 'a']))
      .map(([writer, number, next]) => vote(writer, number, ...next)),
  },
);
const entries = fc.array(entry, { maxLength: 14 });

const rolesOf = (admissions: Admissions) =>
  everybody.map((member) => admissions.standing(member)?.role);

it('the roles of members match the reference model after each entry', async () => {
  await fc.assert(
    fc.property(entries, (all) => {
      const admissions = new Admissions(roots);
      all.forEach((each, at) => {
        admissions.add(each);
        const known = all.slice(0, at + 1);
        const expected = everybody.map((member) => referenceRole(known, member));
        expect(rolesOf(admissions)).toEqual(expected);
      });
    }),
  );
});

it('roles and proofs do not depend on the order of entries, or on queries in between', async () => {
  const shuffled = entries.chain((all) =>
    fc.tuple(
      fc.constant(all),
      fc.shuffledSubarray(all, { minLength: all.length, maxLength: all.length }),
    ),
  );
  await fc.assert(
    fc.property(shuffled, ([one, other]) => {
      const [first, second] = [new Admissions(roots), new Admissions(roots)];
      for (const each of one) first.add(each);
      for (const each of other) {
        second.add(each);
        rolesOf(second);
      }
      for (const member of everybody) {
        expect(second.standing(member)).toEqual(first.standing(member));
        expect(second.proofOf(member)).toEqual(first.proofOf(member));
      }
    }),
  );
});

it('exactly the admitted members have a proof of membership, which verifies against the genesis', async () => {
  await fc.assert(
    fc.property(entries, (all) => {
      const admissions = new Admissions(roots);
      for (const each of all) admissions.add(each);
      for (const member of everybody) {
        const proof = admissions.proofOf(member);
        expect(proof !== undefined).toBe(admissions.isAdmitted(member));
        if (proof !== undefined) expect(provesAdmission(roots, member, proof)).toBe(true);
      }
    }),
  );
});

it('the set of past and present authorities only grows, and does not depend on the order of votes', async () => {
  const votes = fc.array(
    fc
      .tuple(who, fc.integer({ min: 2, max: 4 }), fc.constantFrom(['A'], ['A', 'B'], ['B'], ['a']))
      .map(([writer, number, next]) => vote(writer, number, ...next)),
    { maxLength: 14 },
  );
  await fc.assert(
    fc.property(votes, fc.iterator(fc.nat(), { minLength: Infinity }), (all, chance) => {
      const { authorities, add } = bound(new Admissions(roots));
      for (const each of all) {
        const before = [...authorities.ever];
        add(each);
        expect([...authorities.ever]).toEqual(expect.arrayContaining(before));
        expect([...authorities.ever]).toEqual(expect.arrayContaining([...authorities.current]));
      }
      const other = bound(new Admissions(roots));
      const places = new Map(all.map((each) => [each, chance.next().value ?? 0]));
      for (const each of all.toSorted((a, b) => (places.get(a) ?? 0) - (places.get(b) ?? 0))) {
        other.add(each);
      }
      expect(new Set(other.authorities.ever)).toEqual(new Set(authorities.ever));
    }),
  );
});

function bound(admissions: Admissions) {
  const { authorities } = admissions;
  return { authorities, add: (entry: MembershipEntry) => admissions.add(entry) };
}
