import { expect, it } from 'vitest';
import { fakeVerify } from '../crypto/fakeSigner.ts';
import { verifyMembership } from '../entries/clusterEntry.ts';
import { checkEntry } from '../entries/entryShape.ts';
import type { MembershipEntry, SignedAdmission } from '../entries/types.ts';
import { Admissions } from './admissions.ts';
import { FeatureLevels, highestLevel } from './levels.ts';
import { admit, admitEphemeral, revoke, roots, vote } from './testAdmissions.ts';

const sponsor = admit('F', 's', 'sponsor');
const [marked, unmarked] = [admitEphemeral('s', 'w'), admit('s', 'w')];

/** Whether the member is ephemeral after these entries, and after them in reverse order. */
function marksOf(member: string, entries: readonly MembershipEntry[]): readonly boolean[] {
  return [entries, entries.toReversed()].map((order) => {
    const admissions = new Admissions(roots);
    for (const entry of order) admissions.add(entry);
    return admissions.isEphemeral(member);
  });
}

it.each([
  ['a new role', [admit('A', 'w', 'operator', 9)]],
  ['a later admission by its sponsor', [admit('s', 'w', 'member', 2)]],
  ['its revocation', [revoke('A', 'w')]],
  ["its sponsor's revocation", [revoke('A', 's'), admit('A', 'w', 'member', 9)]],
  ["its sponsor's demotion", [admit('A', 's', 'member', 9), admit('A', 'w', 'member', 9)]],
  ['a change of authorities', [vote('A', 2, 'B')]],
  ['an admission by a plain member', [admit('F', 'm'), admit('m', 'w')]],
])('an ephemeral member keeps its mark after %s', (_, later) => {
  expect(marksOf('w', [sponsor, marked, ...later])).toEqual([true, true]);
});

it.each([
  ['another sponsor', admitEphemeral('F', 'w')],
  ['its own sponsor', marked],
  ['an authority', admitEphemeral('A', 'w', 9)],
  ['itself', admitEphemeral('w', 'w')],
])('a lasting member cannot be marked by %s', (_, later) => {
  expect(marksOf('w', [sponsor, unmarked, later])).toEqual([false, false]);
});

it('a founder is never ephemeral', () => {
  expect(marksOf('F', [admitEphemeral('A', 'F')])).toEqual([false, false]);
});

it('the mark is signed, has one value, and needs the highest feature level', () => {
  const entry = marked as SignedAdmission;
  const { ephemeral: _, ...body } = entry.body;
  expect([checkEntry(entry).ok, verifyMembership(entry, fakeVerify)]).toEqual([true, true]);
  expect(verifyMembership({ ...entry, body }, fakeVerify)).toBe(false);
  expect(checkEntry({ ...entry, body: { ...body, ephemeral: false } }).ok).toBe(false);
  const levels = new FeatureLevels([], fakeVerify);
  levels.add(unmarked);
  expect(levels.needed).toBe(0);
  levels.add(marked);
  expect(levels.needed).toBe(highestLevel);
});
