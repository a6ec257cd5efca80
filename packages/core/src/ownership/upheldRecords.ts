/**
 * Determines which records a dispute resolution upholds, and which it overrules (`isOverruled`).
 *
 * Upholding a record also upholds its ancestors. Any other record that takes the same addresses from the same
 * predecessor is overruled, and so are its descendants. If a donor signs the same space away again, each such record is
 * therefore overruled on arrival. Descendants of upheld records are unaffected.
 */

import type { RecordId } from '../entries/types.ts';
import { ClaimList } from './claimList.ts';
import { type Claim, claimsOf, claimsOnParent } from './lineage.ts';
import type { OwnershipTree, RecordState } from './partition.ts';
import { RecordInsertion } from './placement.ts';

/** The upheld records, indexed to find those that conflict with them. */
export class UpheldRecords {
  private readonly upheld = new Set<RecordState>();
  /** The upheld records, by predecessor. */
  private readonly upheldByParent = new Map<RecordState, ClaimList<RecordState>>();

  /** Upholds an active record and its ancestors. Returns false and changes nothing if that causes a conflict. */
  uphold(record: RecordState): boolean {
    const newlyUpheld = this.ancestry(record);
    for (const each of newlyUpheld) {
      this.upheld.add(each);
      for (const { parent, region } of claimsOf(each)) {
        const list = this.upheldByParent.get(parent) ?? new ClaimList([]);
        list.add(region, each);
        this.upheldByParent.set(parent, list);
      }
    }
    // The newly upheld records may conflict with records upheld earlier or, if a Byzantine member signed them, with
    // each other.
    if (!newlyUpheld.some((each) => this.conflictsWithUpheld(each, claimsOf(each)))) return true;
    this.drop(newlyUpheld);
    return false;
  }

  /** True if a record conflicts with an upheld one, or descends from an overruled one. Call it on predecessors first. */
  overrules(record: RecordState, claims: readonly Claim[]): boolean {
    return (
      claims.some(({ parent }) => parent.isOverruled) || this.conflictsWithUpheld(record, claims)
    );
  }

  private conflictsWithUpheld(record: RecordState, claims: readonly Claim[]): boolean {
    return claims.some(({ parent, region }) => {
      const successors = this.upheldByParent.get(parent);
      return successors !== undefined && successors.overlapsWith(region, record).length > 0;
    });
  }

  /** The record and its ancestors, without those that are already upheld. */
  private ancestry(record: RecordState): readonly RecordState[] {
    const found = new Set<RecordState>();
    const stack = [record];
    for (let next = stack.pop(); next !== undefined; next = stack.pop()) {
      if (found.has(next) || this.upheld.has(next)) continue;
      found.add(next);
      for (const { parent } of claimsOf(next)) stack.push(parent);
    }
    return [...found];
  }

  private drop(records: readonly RecordState[]): void {
    for (const each of records) this.upheld.delete(each);
    for (const parent of records.flatMap((each) => each.predecessors)) {
      const remaining = parent.successors
        .filter((each) => this.upheld.has(each))
        .flatMap((each) => claimsOnParent(each, parent));
      this.upheldByParent.set(parent, new ClaimList(remaining));
    }
  }
}

/** The state that `rebuildTrees` rebuilds besides the ownership trees. */
interface RebuildResult {
  readonly upheldRecords: UpheldRecords;
  /** The records whose successors may overlap. */
  readonly suspects: ReadonlySet<RecordState>;
}

/**
 * Rebuilds the ownership trees from all active records, except those that upholding `upheldIds` overrules. A dispute
 * resolution is rare and can affect any record, so it is not applied incrementally.
 */
export function rebuildTrees(
  active: Iterable<RecordState>,
  partitions: Iterable<OwnershipTree>,
  upheldIds: readonly RecordId[],
): RebuildResult {
  for (const partition of partitions) partition.clear();
  const records = sortByVersion(active);
  for (const record of records) {
    record.owner.liveRecords.clear();
    record.pieceCount = 0;
    record.claims = undefined;
  }
  const upheldRecords = upholdAll(records, upheldIds);
  const suspectRecords = new Set<RecordState>();
  for (const record of records) {
    const claims = claimsOf(record);
    const rootPrefixes = record.predecessors.length === 0 ? (record.owns ?? [record.prefix]) : [];
    for (const prefix of rootPrefixes) new RecordInsertion(record, prefix, undefined);
    record.isOverruled = upheldRecords.overrules(record, claims);
    for (const { parent, region } of record.isOverruled ? [] : claims) {
      if (new RecordInsertion(record, region, parent).mayConflict) suspectRecords.add(parent);
    }
  }
  return { upheldRecords, suspects: suspectRecords };
}

/** Upholds the records with the ids in `upheldIds`. In a conflict, the earlier id wins. */
export function upholdAll(
  records: Iterable<RecordState>,
  upheldIds: readonly RecordId[],
): UpheldRecords {
  const byId = new Map(Array.from(records, (record) => [record.id, record]));
  const upheldRecords = new UpheldRecords();
  for (const id of upheldIds) {
    const record = byId.get(id);
    if (record !== undefined) upheldRecords.uphold(record);
  }
  return upheldRecords;
}

/** Sorts records by version, which puts predecessors first. */
export function sortByVersion(records: Iterable<RecordState>): readonly RecordState[] {
  return [...records].sort((a, b) => a.version - b.version);
}
