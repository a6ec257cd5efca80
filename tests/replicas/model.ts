// The sequential allocator that a history must match: a name has at most one address, and an address at most one name.
// The allocator chooses addresses and revisions, so the model leaves them open until a caller sees them.

import type { AnsweredChange, Binding, Change } from './history.ts';

interface Row {
  readonly address?: string | undefined;
  readonly value: unknown;
  readonly revision?: number | undefined;
  readonly renameId?: string | undefined;
}

/** The allocator between two calls. */
export interface Table {
  readonly rows: ReadonlyMap<string, Row>;
  /** The highest revision that a caller has seen. */
  readonly revision: number;
}

/** Equal for equal tables. */
export function keyOf({ rows, revision }: Table): string {
  const texts = Array.from(rows, ([name, row]) =>
    [name, row.address, row.value, row.revision, row.renameId].join(),
  );
  return `${revision} ${texts.sort()}`;
}

/** Returns the table if a caller can see `held` in it, and otherwise undefined. It is the same object if nothing was open. */
export function observe(table: Table, name: string, held: Binding | undefined): Table | undefined {
  const row = table.rows.get(name);
  if (row === undefined || held === undefined) return row === held ? table : undefined;
  const { address = held.address, revision = held.revision } = row;
  if (address !== held.address || revision !== held.revision || row.value !== held.value)
    return undefined;
  if (row.address === address && row.revision === revision) return table;
  return put({ ...table, revision: Math.max(table.revision, revision) }, name, { ...row, ...held });
}

/** Returns the table after a change that succeeds, or undefined if it cannot. */
export function applyChange(table: Table, change: Change): Table | undefined {
  const { method, name, requested, value } = change;
  if (method === 'release') return release(table, change);
  if (method === 'update') return update(table, change);
  return table.rows.has(name) ? table : put(table, name, { address: requested, value });
}

/** Returns the table after a change, or undefined if the change cannot have this answer. */
export function applyAnswered(table: Table, call: AnsweredChange): Table | undefined {
  const { method, name, newName = name, held, refusal } = call;
  if (refusal !== undefined) return isRefusalJustified(table, call) ? table : undefined;
  if (method === 'release') {
    const observed = observe(table, name, held);
    return observed && release(observed, call);
  }
  if (held === undefined || !fulfils(held, call)) return undefined;
  const next = applyChange(table, call);
  // Revisions are 0 until all replicas have announced their feature level.
  const isNewer = held.revision > table.revision || table.revision === 0;
  if (next === undefined || (next !== table && !isNewer)) return undefined;
  return observe(next, newName, held);
}

function fulfils(held: Binding, { requested = held.address, value = held.value }: Change): boolean {
  return requested === held.address && value === held.value;
}

function meetsCondition({ revision }: Row, { ifRevision }: Change): boolean {
  return ifRevision === undefined || revision === undefined || revision === ifRevision;
}

function release(table: Table, change: Change): Table | undefined {
  const row = table.rows.get(change.name);
  return row === undefined || meetsCondition(row, change) ? without(table, change.name) : undefined;
}

function update(table: Table, change: Change): Table | undefined {
  const { name, newName = name, ifRevision, renameId } = change;
  const row = table.rows.get(name);
  if (row === undefined) return isRepeatedRename(table, change) ? table : undefined;
  if (!meetsCondition(row, change)) return undefined;
  if (newName !== name && table.rows.has(newName)) return undefined;
  const { requested: address = row.address, value = row.value } = change;
  const isSame = newName === name && address === row.address && value === row.value;
  if (isSame && ifRevision === undefined) return table;
  return put(without(table, name), newName, { address, value, renameId });
}

function isRepeatedRename({ rows }: Table, { newName = '', renameId }: Change): boolean {
  return renameId !== undefined && rows.get(newName)?.renameId === renameId;
}

/** Checks the refusals that concern names and revisions, and accepts all others. */
function isRefusalJustified(table: Table, call: AnsweredChange): boolean {
  const { name, newName = name, ifRevision, refusal } = call;
  const row = table.rows.get(name);
  if (refusal === 'unknown-name') return row === undefined && !isRepeatedRename(table, call);
  if (refusal === 'name-taken') return newName !== name && table.rows.has(newName);
  if (refusal !== 'wrong-revision') return true;
  return row !== undefined && ifRevision !== undefined && row.revision !== ifRevision;
}

function put(table: Table, name: string, row: Row): Table | undefined {
  for (const [other, { address }] of table.rows)
    if (other !== name && address !== undefined && address === row.address) return undefined;
  return { ...table, rows: new Map(table.rows).set(name, row) };
}

function without(table: Table, name: string): Table {
  const rows = new Map(table.rows);
  return rows.delete(name) ? { ...table, rows } : table;
}
