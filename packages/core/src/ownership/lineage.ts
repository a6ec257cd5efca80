// The rules of lineage. All of them depend on a record and its predecessors only, never on what else is
// known, so every view reaches the same verdict in whatever order records come.
import { covers, halves, overlaps } from '../address/index.ts';
import type { Prefix } from '../address/types.ts';
import { type Owner, outranks, type RecordState } from './partition.ts';

/** The part of a record's prefix that it takes out of one predecessor. */
export interface Claim {
  readonly parent: RecordState;
  readonly region: Prefix;
}

/**
 * Splits a record's prefix by predecessor: each address comes from the highest version that contains it. The regions
 * are disjoint and in address order. Returns none if the predecessors do not cover the whole prefix.
 */
export function claimsOf(record: RecordState): readonly Claim[] {
  const candidates = [...record.predecessors].sort((a, b) => (outranks(a, b) ? -1 : 1));
  const claims: Claim[] = [];
  return collectClaims(record.prefix, candidates, claims) ? claims : [];
}

function collectClaims(
  region: Prefix,
  candidates: readonly RecordState[],
  claims: Claim[],
): boolean {
  const overlapping = candidates.filter((each) => overlaps(each.prefix, region));
  const parent = overlapping[0];
  if (parent === undefined) return false;
  if (covers(parent.prefix, region)) {
    claims.push({ parent, region });
    return true;
  }
  return (halves(region) ?? []).every((half) => collectClaims(half, overlapping, claims));
}

/** True if the record's owner, pool, version and prefix are consistent with its predecessors. Ignores signatures. */
function isValidSuccessor(record: RecordState): boolean {
  const { predecessors, owner, partition, kind } = record;
  const donor = donorOf(record);
  let highestVersion = 0;
  for (const each of predecessors) {
    if (each.owner !== donor || each.partition !== partition) return false;
    highestVersion = Math.max(highestVersion, each.version);
  }
  if (record.version !== highestVersion + 1) return false;
  if ((kind === 'coalesce' || kind === 'pool') && owner !== donor) return false;
  const claims = claimsOf(record);
  return claims.length > 0 && claims.every(didParentOwnRegion);
}

/** True unless the predecessor `parent` comes from a checkpoint, at which it no longer owned all of `region`. */
function didParentOwnRegion({ parent, region }: Claim): boolean {
  return parent.owns?.some((each) => covers(each, region)) ?? true;
}

/** Returns the previous owner of the record's addresses. It is never called for a root record, which has none. */
function donorOf({ predecessors }: RecordState): Owner {
  return (predecessors[0] as RecordState).owner;
}

/** True for the kinds of record that need the guardians' votes instead of the previous owner's signature. */
export function needsCertificate(kind: RecordState['kind']): boolean {
  return kind === 'reclaim' || kind === 'take-back';
}

/**
 * True if the previous owner signed this record, or that owner's guardians voted for it. Votes from any other member's
 * register do not count.
 */
function isAuthorised(record: RecordState): boolean {
  return record.writers.includes(donorOf(record).member);
}

/** A record's validity, given what is known about its predecessors. */
export type RecordVerdict = 'active' | 'pending' | 'void';

/** Classifies a record by its predecessors and signers. `active` and `void` are final. */
export function verdictOf(state: RecordState): RecordVerdict {
  if (state.missingCount > 0) return 'pending';
  if (!state.isValidated && !isValidSuccessor(state)) return 'void';
  state.isValidated = true;
  return state.inactiveCount === 0 && isAuthorised(state) ? 'active' : 'pending';
}

/** Lists the prefixes that `record` takes from its predecessor `parent`. */
export function claimsOnParent(
  record: RecordState,
  parent: RecordState,
): readonly { readonly region: Prefix; readonly record: RecordState }[] {
  const parentClaims = claimsOf(record).filter((claim) => claim.parent === parent);
  return parentClaims.map(({ region }) => ({ region, record }));
}

/** True if `record` is `ancestor`, or all its addresses in `region` descend from it. Iterative, as chains can be long. */
export function descendsFrom(record: RecordState, region: Prefix, ancestor: RecordState): boolean {
  const stack = [{ record, region }];
  for (let next = stack.pop(); next !== undefined; next = stack.pop()) {
    const { record: each, region: part } = next;
    if (each === ancestor) continue;
    if (each.version <= ancestor.version) return false;
    for (const claim of claimsOf(each)) {
      if (!overlaps(claim.region, part)) continue;
      stack.push({
        record: claim.parent,
        region: covers(claim.region, part) ? part : claim.region,
      });
    }
  }
  return true;
}
