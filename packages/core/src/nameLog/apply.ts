/** Advances a replica's table by a decided entry or a snapshot, and reports the bindings that changed. */
import { collectAnswers } from './calls.ts';
import { type Replica, type SnapshotDownload, stepDown } from './replica.ts';
import { bindingOf, type Entry, entryWeight, type Position, votersIn } from './rows.ts';
import type { Table } from './table.ts';
import type { NameBinding, NameChange } from './types.ts';

/**
 * Applies the next decided entry to the table. An entry that changes the voters ends the current term, because the
 * leader has only the promises of the former voters.
 */
export function applyEntry(replica: Replica, entry: Entry): void {
  const { storage } = replica;
  for (const row of entry.rows) {
    const releasedBinding =
      row.kind === 'released' && storage.table.byAddress(row.pool, row.address);
    if (releasedBinding) reportChange(replica, 'released', releasedBinding);
    if (row.kind === 'bound') reportChange(replica, 'allocated', row);
    storage.put(storage.head.generation, storage.table, row);
  }
  appendToRecentEntries(replica, entry);
  storage.update({ at: { index: entry.index, author: entry.author }, accepted: undefined });
  if (votersIn(entry.rows)) stepDown(replica);
  collectAnswers(replica);
}

/** Applies an entry that another replica has decided, which ends this replica's own campaign or leadership. */
export function learnEntry(replica: Replica, entry: Entry): void {
  if (replica.role) stepDown(replica);
  applyEntry(replica, entry);
}

/** Replaces the table with a complete snapshot. */
export function applySnapshot(
  replica: Replica,
  { generation, table }: SnapshotDownload,
  at: Position,
): void {
  const { storage } = replica;
  if (replica.role) stepDown(replica);
  reportMissingBindings(replica, 'released', storage.table, table);
  reportMissingBindings(replica, 'allocated', table, storage.table);
  storage.discard(storage.head.generation, storage.table);
  storage.table = table;
  storage.update({ generation, at, accepted: undefined });
  replica.tail.clear();
  replica.tailWeight = 0;
  collectAnswers(replica);
}

function appendToRecentEntries(replica: Replica, entry: Entry): void {
  const previousPosition = replica.storage.head.at;
  replica.tail.set(previousPosition.index, {
    after: previousPosition,
    entry,
    appliedMs: replica.nowMs,
  });
  replica.tailWeight += entryWeight(entry);
  if (replica.tailWeight <= replica.sizes.tailRows) return;
  for (const [index, oldest] of replica.tail) {
    if (replica.tailWeight <= replica.sizes.tailRows * 0.75) return;
    replica.tail.delete(index);
    replica.tailWeight -= entryWeight(oldest.entry);
  }
}

/** Reports each binding that `table` has and `other` lacks. A binding that got a new value is only `allocated` again. */
function reportMissingBindings(
  replica: Replica,
  type: NameChange['type'],
  table: Table,
  other: Table,
): void {
  for (const { byAddress } of table.pools.values())
    for (const row of byAddress.values()) {
      const otherRow = other.byAddress(row.pool, row.address);
      const isUpdated = otherRow?.revision !== row.revision || otherRow?.value !== row.value;
      // A name without a value may have been released and allocated again, and its watchers may know nothing of updates.
      const isStillHeld = type === 'released' && otherRow?.value !== undefined;
      if (otherRow?.name !== row.name || (isUpdated && !isStillHeld))
        reportChange(replica, type, row);
    }
}

function reportChange(replica: Replica, type: NameChange['type'], binding: NameBinding): void {
  replica.changes.push({ type, ...bindingOf(binding) });
}
