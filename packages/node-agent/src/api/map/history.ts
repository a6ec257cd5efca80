/**
 * The live map's history of the last hour: an initial snapshot and the changes since. The agent keeps it for pages that
 * open later, and each page keeps a copy so that it can show any moment.
 */
import type { Change, Past, Rows, Snapshot } from './snapshot.ts';

/** The empty snapshot. */
export const nothing: Snapshot = {
  pools: {},
  durablePools: {},
  pins: {},
  members: {},
  pieces: {},
  blocks: {},
  notices: {},
};

const tables = Object.keys(nothing) as readonly (keyof Snapshot)[];

/** The change that turns `before` into `after`; undefined if they are equal. */
export function difference(before: Snapshot, after: Snapshot): Omit<Change, 'atMs'> | undefined {
  const set: Partial<Record<keyof Snapshot, Rows<unknown>>> = {};
  const removed: Partial<Record<keyof Snapshot, readonly string[]>> = {};
  for (const table of tables) {
    // Skip a table that is the same object in both snapshots. Tables are immutable, so its rows are unchanged.
    if (before[table] === after[table]) continue;
    const [was, is]: readonly Rows<unknown>[] = [before[table], after[table]];
    const rows = Object.entries(is ?? {}).filter(([key, row]) => !isSame(was?.[key], row));
    const lost = Object.keys(was ?? {}).filter((key) => is?.[key] === undefined);
    if (rows.length > 0) set[table] = Object.fromEntries(rows);
    if (lost.length > 0) removed[table] = lost;
  }
  const isEmpty = Object.keys(set).length + Object.keys(removed).length === 0;
  // The cast is safe: each table's rows come from the same table of `after`.
  return isEmpty ? undefined : { set: set as Partial<Snapshot>, gone: removed };
}

function isSame(one: unknown, other: unknown): boolean {
  return one === other || JSON.stringify(one) === JSON.stringify(other);
}

/** Applies the changes in order and returns the new snapshot. Unchanged tables remain the same objects. */
function applied(start: Snapshot, changes: readonly Change[]): Snapshot {
  const made: Partial<Record<keyof Snapshot, Record<string, unknown>>> = {};
  for (const { set, gone } of changes) {
    for (const table of tables) {
      const [rows, lost] = [set[table], gone[table]];
      if (rows === undefined && lost === undefined) continue;
      made[table] ??= { ...start[table] };
      const own = made[table];
      for (const key of lost ?? []) delete own[key];
      Object.assign(own, rows);
    }
  }
  return { ...start, ...(made as Partial<Snapshot>) };
}

/** The number of rows that a change sets or removes. */
function sizeOf({ set, gone }: Change): number {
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
  #now: Snapshot;

  constructor({ start, startMs, changes }: Past = { start: nothing, startMs: 0, changes: [] }) {
    this.#start = start;
    this.#startMs = startMs;
    this.#changes = [...changes];
    this.#rows = changes.reduce((sum, change) => sum + sizeOf(change), 0);
    this.#now = applied(start, changes);
  }

  /** The latest snapshot. */
  get now(): Snapshot {
    return this.#now;
  }

  /** The whole history. Its list of changes is not a copy, so `add` modifies it. */
  get past(): Past {
    return { start: this.#start, startMs: this.#startMs, changes: this.#changes };
  }

  /** The snapshot at that time, or the oldest one if the history does not reach back that far. */
  at(timeMs: number): Snapshot {
    const after = this.#changes.findIndex(({ atMs }) => atMs > timeMs);
    if (after < 0) return this.#now;
    return applied(this.#start, this.#changes.slice(0, after));
  }

  /** Appends a change, and folds those beyond the age or size limit into the initial snapshot. */
  add(change: Change): void {
    this.#now = applied(this.#now, [change]);
    this.#changes.push(change);
    this.#rows += sizeOf(change);
    let count = 0;
    for (const old of this.#changes) {
      if (old.atMs >= change.atMs - retentionMs && this.#rows <= maxRows) break;
      this.#rows -= sizeOf(old);
      count += 1;
    }
    const forgotten = this.#changes.splice(0, count);
    this.#start = applied(this.#start, forgotten);
    const cutMs = forgotten.at(-1)?.atMs ?? 0;
    this.#startMs = Math.max(this.#startMs, cutMs, change.atMs - retentionMs);
  }
}
