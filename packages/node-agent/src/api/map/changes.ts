/** What is different between two moments, and back: a moment with changes applied. Pure functions. */
import type { Change, Rows, Snapshot } from './snapshot.ts';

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
export function applied(start: Snapshot, changes: readonly Change[]): Snapshot {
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
export function sizeOf({ set, gone }: Change): number {
  const sizes = tables.map(
    (table) => Object.keys(set[table] ?? {}).length + (gone[table]?.length ?? 0),
  );
  return sizes.reduce((sum, size) => sum + size, 0);
}
