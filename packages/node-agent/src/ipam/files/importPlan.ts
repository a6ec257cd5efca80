/** Compares the rows of an import with each other, and with the durable allocations that exist. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { type Address, contains, formatAddress, prefixOf } from '@hedgerow/core/address';
import { parseRequested } from '@hedgerow/core/internal/book';
import { isSameValue, type NameBinding } from '@hedgerow/core/internal/nameLog';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { DurableAllocation } from '../../contract/durable.ts';
import type { DurableConflict } from '../../contract/durableFiles.ts';
import { checkHolderName } from '../../support/holderNames.ts';
import { eachInTurns } from '../../support/turns.ts';
import type { NumberedRow } from './formats/rows.ts';

/** A row whose address is valid, canonical and in a pool. */
export interface ImportAddition extends Omit<NumberedRow, 'pool'> {
  readonly pool: Pool;
  readonly parsed: Address;
}

/** The allocations that exist before an import. */
export interface ExistingAllocations {
  /** This node's, in ordinary pools. */
  readonly own: readonly DurableAllocation[];
  /** Those of all `durable=only` pools. */
  readonly shared: readonly NameBinding[];
}

interface ImportPlan {
  readonly additions: ImportAddition[];
  readonly conflicts: DurableConflict[];
  unchanged: number;
}

/** A name with its address. `row` is absent if the allocation already exists. */
interface Assignment {
  readonly name: string;
  readonly address: string;
  readonly value?: string | undefined;
  readonly row?: number;
}

/** Sorts the rows into additions, conflicts, and those that repeat an allocation or an earlier row. */
export async function planImport(
  rows: readonly NumberedRow[],
  pools: readonly Pool[],
  { own, shared }: ExistingAllocations,
): Promise<ImportPlan> {
  const plan: ImportPlan = { additions: [], conflicts: [], unchanged: 0 };
  const byAddress = new Map<string, Assignment>();
  const byName = new Map<string, Assignment>();
  const values = new Map<string, Assignment>();
  function indexAssignment(pool: string, assignment: Assignment): void {
    byAddress.set(assignment.address, assignment);
    byName.set(`${pool} ${assignment.name}`, assignment);
  }
  function add(addition: ImportAddition): Result<void> {
    const { name, address, pool } = addition;
    const valueCheck = recordValue(values, addition);
    if (!valueCheck.ok) return valueCheck;
    const holder = byAddress.get(address);
    if (holder?.name === name) {
      plan.unchanged += 1;
      return ok(undefined);
    }
    const checked = checkHolderName(name);
    if (!checked.ok) return checked;
    // Refuse only if the name that has the address is known. An allocation whose name was lost may be this row's own,
    // which `findObstacles` checks by comparing the names' hashes.
    if (holder?.name)
      return refuse('taken', `${address} belongs to "${holder.name}" ${describeSource(holder)}`);
    const existing = byName.get(`${pool.name} ${name}`);
    if (existing)
      return refuse(
        'held',
        `the name has ${existing.address} ${describeSource(existing)}, so it cannot also have ${address} of the same pool`,
      );
    indexAssignment(pool.name, addition);
    plan.additions.push(addition);
    return ok(undefined);
  }
  await eachInTurns(shared, (binding) => {
    indexAssignment(binding.pool, binding);
    values.set(binding.name, binding);
  });
  await eachInTurns(own, ({ pool, name = '', address }) =>
    indexAssignment(pool, { name, address }),
  );
  await eachInTurns(rows, (row) => {
    const located = locateRow(row, pools);
    const added = located.ok ? add(located.value) : located;
    if (!added.ok) plan.conflicts.push(conflictOf(row, added.error.message));
  });
  // Give all rows of a name its value, because the first of them creates the name.
  await eachInTurns(plan.additions.entries(), ([at, addition]) => {
    const { value } = values.get(addition.name) ?? {};
    if (addition.pool.durable && value !== addition.value)
      plan.additions[at] = { ...addition, value };
  });
  return plan;
}

/** Records the value of a row by its name, unless it contradicts the table or an earlier row. */
function recordValue(values: Map<string, Assignment>, addition: ImportAddition): Result<void> {
  const { name, pool, value } = addition;
  if (value === undefined) return ok(undefined);
  if (!pool.durable)
    return refuse(
      'bad-option',
      `pool ${pool.name} stores no values, because it is not durable=only; remove the value`,
    );
  const firstAssignment = values.get(name) ?? addition;
  values.set(name, firstAssignment);
  if (isSameValue(firstAssignment.value, value)) return ok(undefined);
  return refuse(
    'held',
    firstAssignment.row === undefined
      ? 'the name already exists without this value; update the name, or remove the value'
      : `the name has another value in row ${firstAssignment.row}`,
  );
}

/** Reports why a row cannot be imported. */
export function conflictOf(
  { row, name, address }: NumberedRow | ImportAddition,
  message: string,
): DurableConflict {
  return { row, name, address, message };
}

function describeSource({ row }: Assignment): string {
  return row === undefined ? 'already' : `in row ${row}`;
}

/** Parses the address of a row, and finds its pool among `pools`. */
export function locateRow(row: NumberedRow, pools: readonly Pool[]): Result<ImportAddition> {
  if (row.address === '') return refuse('bad-request', 'the address is missing');
  const parsed = parseRequested(row.address.trim());
  if (!parsed.ok) return parsed;
  const address = formatAddress(parsed.value);
  const pool = pools.find(({ prefix }) => contains(prefixOf(prefix), parsed.value));
  if (pool === undefined)
    return refuse(
      'outside',
      `${address} is not in pool ${pools.map(({ name }) => name).join(' or ')}`,
    );
  if (row.pool !== '' && row.pool !== pool.name)
    return refuse(
      'outside',
      `${address} is in pool ${pool.name}, but the row names pool "${row.pool}"`,
    );
  return ok({ ...row, address, pool, parsed: parsed.value });
}
