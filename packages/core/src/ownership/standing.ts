/**
 * Which records stand by a ruling, and which fall with that.
 *
 * A record that stands does so with all that its addresses came from. Whatever takes any of the same addresses out of the same
 * predecessor as one of these falls, and so does what follows from it. So who once gave something away can sign it away again as
 * often as he likes: each such record falls when it comes. Nothing that follows from what stands is touched.
 */

import type { RecordId } from '../entries/types.ts';
import { ClaimList } from './claimList.ts';
import { type Claim, claimsOf, takenBy } from './lineage.ts';
import type { Partition, RecordState } from './partition.ts';
import { Placement } from './placement.ts';

/** See the top of this file. */
export class Standing {
  private readonly upheld = new Set<RecordState>();
  /** What stands, by the predecessor that it came out of. */
  private readonly heirs = new Map<RecordState, ClaimList<RecordState>>();

  /** Upholds a record that is in force. False, and nothing changes, where that is against what stands already. */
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
    // They are against what stands, or, as a liar's own records can be, against each other.
    if (!fresh.some((each) => this.isTaken(each, claimsOf(each)))) return true;
    this.drop(fresh);
    return false;
  }

  /** True for what falls: it takes from what stands, or follows from what fell. Asked in the order of lineage. */
  isAgainst(record: RecordState, claims: readonly Claim[]): boolean {
    return claims.some(({ parent }) => parent.fallen) || this.isTaken(record, claims);
  }

  private isTaken(record: RecordState, claims: readonly Claim[]): boolean {
    return claims.some(({ parent, region }) => {
      const heirs = this.heirs.get(parent);
      return heirs !== undefined && heirs.against(region, record).length > 0;
    });
  }

  /** The record and what its addresses came from, as far as that does not stand yet. */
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

/** What a view is made of besides its partitions. */
interface Restarted {
  readonly standing: Standing;
  /** Predecessors out of which more than one record may have taken the same. */
  readonly suspects: ReadonlySet<RecordState>;
}

/**
 * Puts all records in force into empty partitions, without those that fall because `stands` do. A ruling is rare, and may change
 * what any record means, so the view is rebuilt.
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

/** Those of these records that stand, the first ones before those after them. */
export function standingOf(records: Iterable<RecordState>, stands: readonly RecordId[]): Standing {
  const byId = new Map(Array.from(records, (record) => [record.id, record]));
  const standing = new Standing();
  for (const id of stands) {
    const record = byId.get(id);
    if (record !== undefined) standing.uphold(record);
  }
  return standing;
}

/** Predecessors first: their versions are lower. */
export function inLineage(records: Iterable<RecordState>): readonly RecordState[] {
  return [...records].sort((a, b) => a.version - b.version);
}
