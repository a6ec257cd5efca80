/**
 * The live map's history of the last hour: an initial snapshot and the changes since. The agent keeps it for pages that
 * open later, and each page keeps a copy so that it can show any moment.
 */
import type { Change, HistoryData, Rows, Snapshot } from './snapshot.ts';

/** The empty snapshot. */
export const emptySnapshot: Snapshot = {
  pools: {},
  ranges: {},
  durablePools: {},
  pins: {},
  members: {},
  pieces: {},
  blocks: {},
  duplicates: {},
  notices: {},
};

const tables = Object.keys(emptySnapshot) as readonly (keyof Snapshot)[];

/** The change that turns `before` into `after`; undefined if they are equal. */
export function diffSnapshots(before: Snapshot, after: Snapshot): Omit<Change, 'atMs'> | undefined {
  const set: Partial<Record<keyof Snapshot, Rows<unknown>>> = {};
  const removed: Partial<Record<keyof Snapshot, readonly string[]>> = {};
  for (const table of tables) {
    // Skip a table that is the same object in both snapshots. Tables are immutable, so its rows are unchanged.
    if (before[table] === after[table]) continue;
    const [oldRows, newRows]: readonly Rows<unknown>[] = [before[table], after[table]];
    const rows = Object.entries(newRows ?? {}).filter(([key, row]) => !isSame(oldRows?.[key], row));
    const removedKeys = Object.keys(oldRows ?? {}).filter((key) => newRows?.[key] === undefined);
    if (rows.length > 0) set[table] = Object.fromEntries(rows);
    if (removedKeys.length > 0) removed[table] = removedKeys;
  }
  const isEmpty = Object.keys(set).length + Object.keys(removed).length === 0;
  // The cast is safe: each table's rows come from the same table of `after`.
  return isEmpty ? undefined : { set: set as Partial<Snapshot>, gone: removed };
}

function isSame(one: unknown, other: unknown): boolean {
  return one === other || JSON.stringify(one) === JSON.stringify(other);
}

/** Applies the changes in order and returns the new snapshot. Unchanged tables remain the same objects. */
function applyChanges(start: Snapshot, changes: readonly Change[]): Snapshot {
  const changedTables: Partial<Record<keyof Snapshot, Record<string, unknown>>> = {};
  for (const { set, gone } of changes) {
    for (const table of tables) {
      const [rows, removedKeys] = [set[table], gone[table]];
      if (rows === undefined && removedKeys === undefined) continue;
      changedTables[table] ??= { ...start[table] };
      const tableRows = changedTables[table];
      for (const key of removedKeys ?? []) delete tableRows[key];
      Object.assign(tableRows, rows);
    }
  }
  return { ...start, ...(changedTables as Partial<Snapshot>) };
}

/** The number of rows that a change sets or removes. */
function rowCount({ set, gone }: Change): number {
  const sizes = tables.map(
    (table) => Object.keys(set[table] ?? {}).length + (gone[table]?.length ?? 0),
  );
  return sizes.reduce((sum, size) => sum + size, 0);
}

/** How far back the history reaches. */
export const retentionMs: number = 3_600_000;
/** The limit on rows across all changes. It shortens the history of a busy hour to bound memory. */
const maxRows = 50_000;

/** An initial snapshot and the changes since, limited by `retentionMs` and `maxRows`. */
export class History {
  #start: Snapshot;
  #startMs: number;
  #changes: Change[];
  #rows: number;
  #latest: Snapshot;

  constructor(
    { start, startMs, changes }: HistoryData = { start: emptySnapshot, startMs: 0, changes: [] },
  ) {
    this.#start = start;
    this.#startMs = startMs;
    this.#changes = [...changes];
    this.#rows = changes.reduce((sum, change) => sum + rowCount(change), 0);
    this.#latest = applyChanges(start, changes);
  }

  /** The latest snapshot. */
  get now(): Snapshot {
    return this.#latest;
  }

  /** The whole history. Its list of changes is not a copy, so `add` modifies it. */
  get past(): HistoryData {
    return { start: this.#start, startMs: this.#startMs, changes: this.#changes };
  }

  /** The snapshot at that time, or the oldest one if the history does not reach back that far. */
  at(timeMs: number): Snapshot {
    const firstLaterIndex = this.#changes.findIndex(({ atMs }) => atMs > timeMs);
    if (firstLaterIndex < 0) return this.#latest;
    return applyChanges(this.#start, this.#changes.slice(0, firstLaterIndex));
  }

  /** Appends a change, and folds those beyond the age or size limit into the initial snapshot. */
  add(change: Change): void {
    this.#latest = applyChanges(this.#latest, [change]);
    this.#changes.push(change);
    this.#rows += rowCount(change);
    let count = 0;
    for (const old of this.#changes) {
      if (old.atMs >= change.atMs - retentionMs && this.#rows <= maxRows) break;
      this.#rows -= rowCount(old);
      count += 1;
    }
    const expired = this.#changes.splice(0, count);
    this.#start = applyChanges(this.#start, expired);
    const cutoffMs = expired.at(-1)?.atMs ?? 0;
    this.#startMs = Math.max(this.#startMs, cutoffMs, change.atMs - retentionMs);
  }
}
