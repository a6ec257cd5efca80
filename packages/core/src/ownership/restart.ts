/** A view that begins anew with the records that it has: a ruling is rare, and may change what any of them means. */

import type { RecordId } from '../entries/types.ts';
import { claimsOf } from './lineage.ts';
import type { Partition, RecordState } from './partition.ts';
import { Placement } from './placement.ts';
import { Standing } from './standing.ts';

/** What a view is made of besides its partitions. */
export interface Restarted {
  readonly standing: Standing;
  /** Predecessors out of which more than one record may have taken the same. */
  readonly suspects: ReadonlySet<RecordState>;
}

/** Puts all records in force into empty partitions, without those that fall because `stands` do. */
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
