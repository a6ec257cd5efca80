/** What the leader executes commands on, and the steps that several commands share. */
import { quote } from '../address/index.ts';
import type { AddressText } from '../address/types.ts';
import type { BookPool } from '../book/types.ts';
import { ok, type Result, refuse } from '../result.ts';
import type { Draft } from './draft.ts';
import type { NameBinding, NameRefusal } from './types.ts';

/** The draft entry that commands change, and the pool settings that they must respect. */
export interface CommandWorkspace {
  readonly draft: Draft;
  readonly pools: ReadonlyMap<string, BookPool>;
  /** The most names in one pool. */
  readonly limit: number;
  /** True if a replica is about to suspend automatic allocation. No call may overtake that. */
  readonly isSuspensionDue?: boolean;
}

/** The refusal of a new address in a disabled pool. */
export function refuseDisabledPool(pool: string): Result<never, NameRefusal> {
  return refuse('disabled', `pool ${pool} is disabled; enable it, or use another pool`);
}

/** The refusal of a conditional command whose name has another revision. */
export function refuseRevisionMismatch(
  { name, revision = 0 }: NameBinding,
  ifRevision: number,
): Result<never, NameRefusal> {
  return refuse(
    'wrong-revision',
    `${quote(name)} is at revision ${revision}, not ${ifRevision}; look it up again`,
  );
}

/** Returns the requested address, unless a name has it. Code: `taken`. */
export function checkUnbound(
  draft: Draft,
  pool: string,
  requested: AddressText,
): Result<AddressText, NameRefusal> {
  const holder = draft.byAddress(pool, requested);
  if (holder === undefined) return ok(requested);
  return refuse(
    'taken',
    `${requested} is allocated to ${quote(holder.name)}; release it, or request another address`,
  );
}

/** Frees the address of a binding. */
export function unbind(workspace: CommandWorkspace, { pool, address }: NameBinding): void {
  trimReleasedRows(workspace, pool);
  workspace.draft.put({ kind: 'released', pool, address, index: workspace.draft.index });
}

/**
 * Deletes the row of the oldest released address if the pool already has `limit` such rows. That address then counts
 * as never used.
 */
function trimReleasedRows({ draft, limit }: CommandWorkspace, pool: string): void {
  const { released } = draft.table.pool(pool);
  if (released.size < limit) return;
  for (const address of released.keys())
    if (!draft.hasChanged(pool, address)) return draft.put({ kind: 'unused', pool, address });
}
