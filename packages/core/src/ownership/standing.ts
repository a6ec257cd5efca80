/**
 * Determines which records a dispute resolution upholds, and which it overrules (`fallen`).
 *
 * Upholding a record also upholds its ancestors. Any other record that takes the same addresses from the same
 * predecessor is overruled, and so are its descendants. If a donor signs the same space away again, each such record is
 * therefore overruled on arrival. Descendants of upheld records are unaffected.
 */

import type { RecordId } from '../entries/types.ts';
import { ClaimList } from './claimList.ts';
import { type Claim, claimsOf, takenBy } from './lineage.ts';
import type { Partition, RecordState } from './partition.ts';
import { Placement } from './placement.ts';

/** The upheld records, indexed to find those that conflict with them. */
export class Standing {
  private readonly upheld = new Set<RecordState>();
  /** The upheld records, by predecessor. */
  private readonly heirs = new Map<RecordState, ClaimList<RecordState>>();

  /** Upholds an active record and its ancestors. Returns false and changes nothing if that causes a conflict. */
  uphold(record: RecordState): boolean {
    const fresh = this.ancestry(record);
    for (const each of fresh) {
      this.upheld.add(each);
      for (const { parent, region } of claimsOf(each)) {
        const list = this.heirs.get(parent) ?? new ClaimList([]);
        list.add(region, each);
        this.heirs.set(parent, list);
      }
    }
    // The newly upheld records may conflict with records upheld earlier or, if a Byzantine member signed them, with
    // each other.
    if (!fresh.some((each) => this.isTaken(each, claimsOf(each)))) return true;
    this.drop(fresh);
    return false;
  }

  /** True if a record conflicts with an upheld one, or descends from an overruled one. Call it on predecessors first. */
  isAgainst(record: RecordState, claims: readonly Claim[]): boolean {
    return claims.some(({ parent }) => parent.fallen) || this.isTaken(record, claims);
  }

  private isTaken(record: RecordState, claims: readonly Claim[]): boolean {
    return claims.some(({ parent, region }) => {
      const heirs = this.heirs.get(parent);
      return heirs !== undefined && heirs.against(region, record).length > 0;
    });
  }

  /** The record and its ancestors, without those that are already upheld. */
  private ancestry(record: RecordState): readonly RecordState[] {
    const found = new Set<RecordState>();
    const open = [record];
    for (let next = open.pop(); next !== undefined; next = open.pop()) {
      if (found.has(next) || this.upheld.has(next)) continue;
      found.add(next);
      for (const { parent } of claimsOf(next)) open.push(parent);
    }
    return [...found];
  }

  private drop(records: readonly RecordState[]): void {
    for (const each of records) this.upheld.delete(each);
    for (const parent of records.flatMap((each) => each.predecessors)) {
      const left = parent.followers
        .filter((each) => this.upheld.has(each))
        .flatMap((each) => takenBy(each, parent));
      this.heirs.set(parent, new ClaimList(left));
    }
  }
}

/** The state that `restart` rebuilds besides the ownership trees. */
interface Restarted {
  readonly standing: Standing;
  /** The records whose successors may overlap. */
  readonly suspects: ReadonlySet<RecordState>;
}

/**
 * Rebuilds the ownership trees from all active records, except those that upholding `stands` overrules. A dispute
 * resolution is rare and can affect any record, so it is not applied incrementally.
 */
export function restart(
  active: Iterable<RecordState>,
  partitions: Iterable<Partition>,
  stands: readonly RecordId[],
): Restarted {
  for (const partition of partitions) partition.clear();
  const records = inLineage(active);
  for (const record of records) {
    record.owner.live.clear();
    record.pieces = 0;
    record.claims = undefined;
  }
  const standing = standingOf(records, stands);
  const suspects = new Set<RecordState>();
  for (const record of records) {
    const claims = claimsOf(record);
    const own = record.predecessors.length === 0 ? (record.owns ?? [record.prefix]) : [];
    for (const prefix of own) new Placement(record, prefix, undefined);
    record.fallen = standing.isAgainst(record, claims);
    for (const { parent, region } of record.fallen ? [] : claims) {
      if (new Placement(record, region, parent).suspicious) suspects.add(parent);
    }
  }
  return { standing, suspects };
}

/** Upholds the records with the ids in `stands`. In a conflict, the earlier id wins. */
export function standingOf(records: Iterable<RecordState>, stands: readonly RecordId[]): Standing {
  const byId = new Map(Array.from(records, (record) => [record.id, record]));
  const standing = new Standing();
  for (const id of stands) {
    const record = byId.get(id);
    if (record !== undefined) standing.uphold(record);
  }
  return standing;
}

/** Sorts records by version, which puts predecessors first. */
export function inLineage(records: Iterable<RecordState>): readonly RecordState[] {
  return [...records].sort((a, b) => a.version - b.version);
}
