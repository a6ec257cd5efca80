/**
 * The last hour, as its first moment and what changed since. The agent keeps one for whoever opens the live map, and the page
 * keeps the same: so it can show any moment of it.
 */
import type { Change, Past, Rows, Snapshot } from './snapshot.ts';

/** Nothing is known yet. */
export const nothing: Snapshot = { pools: {}, members: {}, pieces: {}, blocks: {}, notices: {} };

const tables = Object.keys(nothing) as readonly (keyof Snapshot)[];

/** What leads from `before` to `after`; undefined when they are the same. */
export function difference(before: Snapshot, after: Snapshot): Omit<Change, 'atMs'> | undefined {
  const set: Partial<Record<keyof Snapshot, Rows<unknown>>> = {};
  const gone: Partial<Record<keyof Snapshot, readonly string[]>> = {};
  for (const table of tables) {
    // A table that nobody made anew has not changed.
    if (before[table] === after[table]) continue;
    const [was, is]: readonly Rows<unknown>[] = [before[table], after[table]];
    const rows = Object.entries(is ?? {}).filter(([key, row]) => !isSame(was?.[key], row));
    const lost = Object.keys(was ?? {}).filter((key) => is?.[key] === undefined);
    if (rows.length > 0) set[table] = Object.fromEntries(rows);
    if (lost.length > 0) gone[table] = lost;
  }
  const isEmpty = Object.keys(set).length + Object.keys(gone).length === 0;
  // Each table has the rows that it had in `after`.
  return isEmpty ? undefined : { set: set as Partial<Snapshot>, gone };
}

function isSame(one: unknown, other: unknown): boolean {
  return one === other || JSON.stringify(one) === JSON.stringify(other);
}

/** How it is after these changes, in their order. Tables that none of them touches stay the same objects. */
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

/** Rows that a change speaks of. */
function sizeOf({ set, gone }: Change): number {
  const sizes = tables.map(
    (table) => Object.keys(set[table] ?? {}).length + (gone[table]?.length ?? 0),
  );
  return sizes.reduce((sum, size) => sum + size, 0);
}

/** How far back it goes. */
export const keptMs: number = 3_600_000;
/** Rows of all changes together: a busy hour is cut short before it takes much memory. */
const maxRows = 50_000;

/** See the head of this file. */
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

  /** How it is. */
  get now(): Snapshot {
    return this.#now;
  }

  /** All that is kept. The list goes on growing. */
  get past(): Past {
    return { start: this.#start, startMs: this.#startMs, changes: this.#changes };
  }

  /** How it was then; before the first moment: as in that. */
  at(timeMs: number): Snapshot {
    const after = this.#changes.findIndex(({ atMs }) => atMs > timeMs);
    if (after < 0) return this.#now;
    return applied(this.#start, this.#changes.slice(0, after));
  }

  /** Adds what came next, and lets go of what is too old. */
  add(change: Change): void {
    this.#now = applied(this.#now, [change]);
    this.#changes.push(change);
    this.#rows += sizeOf(change);
    let count = 0;
    for (const old of this.#changes) {
      if (old.atMs >= change.atMs - keptMs && this.#rows <= maxRows) break;
      this.#rows -= sizeOf(old);
      count += 1;
    }
    const forgotten = this.#changes.splice(0, count);
    this.#start = applied(this.#start, forgotten);
    const cutMs = forgotten.at(-1)?.atMs ?? 0;
    this.#startMs = Math.max(this.#startMs, cutMs, change.atMs - keptMs);
  }
}
