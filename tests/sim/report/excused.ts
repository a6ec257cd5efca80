// Adds up what documented limits excused in several runs.

/** Names with their counts, as JSON stores a map. */
export type Counts = readonly (readonly [string, number])[];

/** A key of `cluster.excused`, the number of runs that have it, and its total count. */
export interface ExcusedRow {
  readonly name: string;
  readonly runs: number;
  readonly times: number;
}

/** One row for each key, sorted by name, so that an invariant's total precedes its limits. */
export function excusedRows(excusedByRun: readonly Counts[]): readonly ExcusedRow[] {
  const rows = new Map<string, ExcusedRow>();
  for (const [name, count] of excusedByRun.flat()) {
    const { runs = 0, times = 0 } = rows.get(name) ?? {};
    rows.set(name, { name, runs: runs + 1, times: times + count });
  }
  return [...rows.values()].sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
}
