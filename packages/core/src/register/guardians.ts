/**
 * Chooses a register's guardians from the cluster's size and zones.
 *
 * Guarantees: the choice does not depend on the order of members. A member that joins or leaves changes as few
 * guardians as possible (highest random weight, Thaler and Ravishankar 1998).
 */
import { sha256Hex, utf8 } from '../crypto/bytes.ts';
import type { MemberId } from '../crypto/types.ts';
import type { Guardian } from '../estate/types.ts';
import { guardianKey } from './quorum.ts';

/** A member that may become a guardian. */
export interface Candidate extends Guardian {
  /** Failure domain, or '' for unknown. */
  readonly zone: string;
}

/** The number of zones needed for a set with two guardians in each zone. */
export const manyZones = 3;

/**
 * The size of the smallest set of guardians that survives a rolled-back disk or a Byzantine guardian: any two of its
 * quorums share two guardians.
 */
export const smallGuardianSetSize = 4;

/**
 * The size of a set of guardians that survives two simultaneous failures, as well as a rolled-back or Byzantine
 * guardian.
 */
export const largeGuardianSetSize = 6;

/** The cluster size from which every register has six guardians (`largeGuardianSetSize`). */
export const minMembersForLargeSet = 9;

/** How many guardians `chooseGuardians` picks among this many members without zones. */
export function guardianCountAmong(memberCount: number): number {
  if (memberCount < 3) return 1;
  if (memberCount >= minMembersForLargeSet) return largeGuardianSetSize;
  return Math.min(memberCount, smallGuardianSetSize);
}

/**
 * The guardians that `self` should have. `members` lists all current members, including `self`. By their number:
 *
 * - 1 or 2: `self` alone.
 * - 3 or 4: all members.
 * - 5 or more: four others, at most two per zone if possible.
 * - 7 or more, with two others in each of three zones: six others, two per zone.
 * - 9 or more: always six others. A set of six keeps its size while six others exist.
 *
 * Current guardians (`inOffice`) are preferred. `seed` ranks the rest, and must be secret from any node that chooses a
 * member id.
 */
export function chooseGuardians(
  members: readonly Candidate[],
  self: MemberId,
  seed: string = self,
  inOffice: readonly Guardian[] = [],
): readonly Guardian[] {
  if (members.length < 3) return toGuardians(members.filter(({ member }) => member === self));
  if (members.length < 5) return toGuardians(members);
  const rankedOthers = rankByWeight(
    members.filter(({ member }) => member !== self),
    seed,
  );
  const isIncumbent = ({ member }: Candidate): boolean =>
    inOffice.some((each) => each.member === member);
  const others = [
    ...rankedOthers.filter(isIncumbent),
    ...rankedOthers.filter((each) => !isIncumbent(each)),
  ];
  const candidatesWithZone = others.filter(({ zone }) => zone !== '');
  const isLarge =
    members.length >= minMembersForLargeSet ||
    new Set(inOffice.map(guardianKey)).size >= largeGuardianSetSize;
  const size =
    isLarge && others.length >= largeGuardianSetSize ? largeGuardianSetSize : smallGuardianSetSize;
  return toGuardians(pickTwoPerZone(candidatesWithZone) ?? fillAcrossZones([], others, size));
}

/**
 * Adds candidates from `others` to `incumbents` until the set has `size` guardians, or none are left. Zones with the
 * fewest guardians come first, then the given order.
 */
export function fillGuardians(
  incumbents: readonly Candidate[],
  others: readonly Candidate[],
  size: number,
): readonly Guardian[] {
  return toGuardians(fillAcrossZones(incumbents, others, size));
}

/** Picks two candidates from each of the first three zones that have two. Undefined if fewer zones do. */
function pickTwoPerZone(others: readonly Candidate[]): readonly Candidate[] | undefined {
  const zones = new Map<string, Candidate[]>();
  for (const each of others) zones.set(each.zone, [...(zones.get(each.zone) ?? []), each]);
  const eligibleZones = [...zones.values()].filter((zone) => zone.length >= 2).slice(0, manyZones);
  if (eligibleZones.length < manyZones) return undefined;
  return eligibleZones.flatMap((zone) => zone.slice(0, 2));
}

/**
 * Adds candidates to `incumbents`, up to `size`. It allows one guardian per zone first, then two, and so on. A member
 * without a zone counts as a zone of its own.
 */
function fillAcrossZones(
  incumbents: readonly Candidate[],
  others: readonly Candidate[],
  size: number,
): readonly Candidate[] {
  const picked = [...incumbents];
  for (let maxPerZone = 1; maxPerZone <= size; maxPerZone += 1) {
    for (const each of others) {
      if (picked.length >= size) return picked;
      const pickedInZoneCount = picked.filter(
        ({ zone }) => zone === each.zone && zone !== '',
      ).length;
      if (!picked.includes(each) && pickedInZoneCount < maxPerZone) picked.push(each);
    }
  }
  return picked;
}

/** Sorts the candidates by their pseudo-random weight under `seed`, the highest first. */
function rankByWeight(members: readonly Candidate[], seed: string): readonly Candidate[] {
  const weighted = members.map((each) => ({ each, weight: weightOf(seed, each.member) }));
  weighted.sort((a, b) => (a.weight < b.weight ? 1 : -1));
  return weighted.map(({ each }) => each);
}

/** Cache of weights by seed and member. The same ones are needed whenever a member joins or leaves. */
const weightCache = new Map<string, Map<MemberId, string>>();
const maxCachedWeights = 1 << 16;
let cachedWeightCount = 0;

function weightOf(seed: string, member: MemberId): string {
  const known = weightCache.get(seed)?.get(member);
  if (known !== undefined) return known;
  if (cachedWeightCount >= maxCachedWeights) {
    weightCache.clear();
    cachedWeightCount = 0;
  }
  cachedWeightCount += 1;
  const computeWeight = (): string => sha256Hex(utf8(`hedgerow/guardian/1\n${seed}\n${member}`));
  return weightCache
    .getOrInsertComputed(seed, () => new Map<MemberId, string>())
    .getOrInsertComputed(member, computeWeight);
}

function toGuardians(members: readonly Candidate[]): readonly Guardian[] {
  return members
    .map(({ member, store }) => ({ member, store }))
    .sort((a, b) => (a.member < b.member ? -1 : 1));
}
