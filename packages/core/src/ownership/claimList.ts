// Which records claim which part of one predecessor. Two prefixes are disjoint or nested, so the regions
// form a forest: kept as one array in address order, an outer region before those inside it.
import { comparePrefix, covers, enclosingPrefix } from '../address/index.ts';
import type { Prefix } from '../address/types.ts';
import type { RecordId } from '../entries/types.ts';

/** A record that takes addresses from a predecessor. Compared by reference, and ordered by id. */
interface ClaimingRecord {
  readonly id: RecordId;
}

/** One part of a predecessor's prefix, and the records that take exactly that part, sorted by id. */
interface ClaimedRegion<R> {
  readonly region: Prefix;
  readonly records: R[];
}

/** Two records that claim the same addresses. */
export interface ClaimOverlap<R> {
  readonly region: Prefix;
  readonly records: readonly [R, R];
}

export class ClaimList<R extends ClaimingRecord> {
  private readonly entries: ClaimedRegion<R>[] = [];

  /** Builds the list at once: many single insertions would move the array many times. */
  constructor(claims: readonly { readonly region: Prefix; readonly record: R }[]) {
    const sorted = [...claims].sort(
      (a, b) => comparePrefix(a.region, b.region) || (a.record.id < b.record.id ? -1 : 1),
    );
    for (const { region, record } of sorted) {
      const last = this.entries.at(-1);
      if (last !== undefined && comparePrefix(last.region, region) === 0) last.records.push(record);
      else this.entries.push({ region, records: [record] });
    }
  }

  add(region: Prefix, record: R): void {
    const at = lowerBound(this.entries, region);
    const entry = this.entries[at];
    if (entry === undefined || comparePrefix(entry.region, region) !== 0) {
      this.entries.splice(at, 0, { region, records: [record] });
      return;
    }
    const index = entry.records.findIndex((each) => record.id < each.id);
    entry.records.splice(index < 0 ? entry.records.length : index, 0, record);
  }

  /** The overlaps between `record` and other records within this region: one for each outermost overlapping prefix. */
  overlapsWith(region: Prefix, record: R): ClaimOverlap<R>[] {
    for (let length = 0; length <= region.length; length += 1) {
      const other = this.otherClaimant(enclosingPrefix(region, length), record);
      if (other !== undefined) return [{ region, records: sortedPair(record, other) }];
    }
    return this.overlapsInside(region, record);
  }

  /**
   * Yields pairs of records that take the same addresses. Every conflicting record appears at least once, regardless of
   * insertion order. A record is paired with the lowest-id record of the nearest prefix that encloses its own or, if
   * there is no such prefix, of its own prefix.
   */
  *overlaps(): Iterable<ClaimOverlap<R>> {
    const enclosing: ClaimedRegion<R>[] = [];
    for (const entry of this.entries) {
      while (
        enclosing.length > 0 &&
        !covers((enclosing.at(-1) as ClaimedRegion<R>).region, entry.region)
      ) {
        enclosing.pop();
      }
      const outer = enclosing.at(-1)?.records[0];
      const overlappingRecord = outer ?? (entry.records[0] as R);
      for (const record of entry.records) {
        if (record !== overlappingRecord)
          yield { region: entry.region, records: sortedPair(overlappingRecord, record) };
      }
      enclosing.push(entry);
    }
  }

  private overlapsInside(region: Prefix, record: R): ClaimOverlap<R>[] {
    const found: ClaimOverlap<R>[] = [];
    let outermost: Prefix | undefined;
    for (let at = lowerBound(this.entries, region); at < this.entries.length; at += 1) {
      const entry = this.entries[at] as ClaimedRegion<R>;
      if (!covers(region, entry.region)) break;
      if (outermost !== undefined && covers(outermost, entry.region)) continue;
      const other = entry.records.find((each) => each !== record);
      if (other === undefined) continue;
      outermost = entry.region;
      found.push({ region: entry.region, records: sortedPair(record, other) });
    }
    return found;
  }

  private otherClaimant(region: Prefix, record: R): R | undefined {
    const entry = this.entries[lowerBound(this.entries, region)];
    if (entry === undefined || comparePrefix(entry.region, region) !== 0) return undefined;
    return entry.records.find((each) => each !== record);
  }
}

function sortedPair<R extends ClaimingRecord>(a: R, b: R): readonly [R, R] {
  return a.id < b.id ? [a, b] : [b, a];
}

/** The index of the first entry that does not sort before `region`. */
export function lowerBound(sorted: readonly { region: Prefix }[], region: Prefix): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (comparePrefix((sorted[middle] as { region: Prefix }).region, region) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}
