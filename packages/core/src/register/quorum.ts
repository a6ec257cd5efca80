/** Sets of guardians: who is in one, and how many of them decide. */

import type { MemberId } from '../crypto/types.ts';
import type { Guardian, GuardianSet } from '../estate/types.ts';

/**
 * Returns the size of a majority of the guardians: 1 of 1, 2 of 3, 3 of 4, or 4 of 6. With N guardians and a quorum of
 * Q, a register survives N-Q crashes and 2Q-N-1 undetected rollbacks.
 */
export function quorumOf(set: GuardianSet): number {
  return Math.floor(set.members.length / 2) + 1;
}

/** Resolves an estate's guardian set, in which an empty list means that the owner is the only guardian. */
export function effectiveSet(set: GuardianSet, owner: MemberId, store: string): GuardianSet {
  return set.members.length > 0 ? set : { ...set, members: [{ member: owner, store }] };
}

/** One guardian, as a key of maps. A member with another store is another guardian. */
export function guardianKey({ member, store }: Guardian): string {
  return `${member}/${store}`;
}

/** True if the set has this member with the same store id. */
export function isGuardian(set: GuardianSet, guardian: Guardian): boolean {
  const key = guardianKey(guardian);
  return set.members.some((each) => guardianKey(each) === key);
}

/**
 * True if `proposer` is the register's owner, or a guardian in one of `sets`. Any other member must ask one of these to
 * propose for it.
 */
export function mayPropose(
  owner: MemberId,
  sets: readonly (GuardianSet | undefined)[],
  proposer: MemberId,
): boolean {
  return (
    proposer === owner || sets.some((set) => set?.members.some(({ member }) => member === proposer))
  );
}

/** True if both sets have the same epoch and the same guardians, in any order. */
export function sameSet(a: GuardianSet, b: GuardianSet): boolean {
  if (a.epoch !== b.epoch || a.members.length !== b.members.length) return false;
  const isIdentical = a.members.every(
    ({ member, store }, at) => member === b.members[at]?.member && store === b.members[at].store,
  );
  return isIdentical || guardianSetText(a) === guardianSetText(b);
}

/** A set's canonical string: equal sets give equal strings. Cached for the lifetime of the set object. */
export function guardianSetText(set: GuardianSet): string {
  return guardianSetTextCache.getOrInsertComputed(set, computeGuardianSetText);
}

/** `guardianSetText` without the cache, which would waste memory on long-lived sets that are rarely compared. */
export function computeGuardianSetText({ epoch, members }: GuardianSet): string {
  return [`${epoch}`, ...members.map(guardianKey).sort()].join(' ');
}

/** Cache of `guardianSetText`. Sets are immutable, and compared often. */
const guardianSetTextCache = new WeakMap<GuardianSet, string>();
