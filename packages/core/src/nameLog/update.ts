/** The command `update`. It checks everything before its first change, and gives all rows of the name one new revision. */
import { quote } from '../address/index.ts';
import { ok, type Result, refuse } from '../result.ts';
import { type BoundRow, bindingOf } from './rows.ts';
import type { NameOutcome, NameRefusal, NameUpdate } from './types.ts';
import { isSameValue } from './values.ts';
import {
  type CommandWorkspace,
  checkUnbound,
  refuseDisabledPool,
  refuseRevisionMismatch,
  unbind,
} from './workspace.ts';

/** Adds the changes of an update to the draft, and returns the name's bindings. A refused update adds none. */
export function update(workspace: CommandWorkspace, command: NameUpdate): NameOutcome {
  const { name, newName = name, poolCount, ifRevision } = command;
  const current = workspace.draft.rowsOf(name);
  const newNameRows = newName === name ? [] : workspace.draft.rowsOf(newName);
  if (Math.max(current.length, newNameRows.length) > poolCount)
    return refuse(
      'limit',
      `this update covers only ${poolCount} pools; release the name in some, or retry if a pool was just added`,
    );
  if (current[0] === undefined) return checkRepeatedRename(command, newNameRows);
  const { revision = 0 } = current[0];
  if (ifRevision !== undefined && ifRevision !== revision)
    return refuseRevisionMismatch(current[0], ifRevision);
  if (newNameRows.length > 0)
    return refuse(
      'name-taken',
      `${quote(newName)} already exists; release it, or choose another name`,
    );
  const moveCheck = checkAddressMoves(workspace, command);
  if (!moveCheck.ok) return moveCheck;
  return ok(rewriteRows(workspace, command, current).map(bindingOf));
}

/** Answers an update of a missing name. It succeeds if this very rename was the last change of the new name. */
function checkRepeatedRename(
  { name, renameId }: NameUpdate,
  renamed: readonly BoundRow[],
): NameOutcome {
  if (renameId !== undefined && renamed.some((row) => row.renameId === renameId))
    return ok(renamed.map(bindingOf));
  return refuse('unknown-name', `${quote(name)} has no address; allocate it first`);
}

function checkAddressMoves(
  { draft, pools }: CommandWorkspace,
  { name, moves = [] }: NameUpdate,
): Result<void, NameRefusal> {
  for (const { pool, address } of moves) {
    const current = draft.byName(pool, name);
    if (current === undefined)
      return refuse(
        'outside',
        `${address} is in pool ${pool}, where ${quote(name)} has no address to change; allocate it there`,
      );
    if (current.address === address) continue;
    if (pools.get(pool)?.isDisabled) return refuseDisabledPool(pool);
    const free = checkUnbound(draft, pool, address);
    if (!free.ok) return free;
  }
  return ok(undefined);
}

function rewriteRows(
  workspace: CommandWorkspace,
  command: NameUpdate,
  current: readonly BoundRow[],
): readonly BoundRow[] {
  const { draft } = workspace;
  const { newName: name = command.name, value = current[0]?.value, moves, renameId } = command;
  const addressFor = (row: BoundRow): string =>
    moves?.find(({ pool }) => pool === row.pool)?.address ?? row.address;
  const vacated = current.filter((row) => row.name !== name || row.address !== addressFor(row));
  const isUnchanged = vacated.length === 0 && isSameValue(current[0]?.value, value);
  // A conditional update always uses its revision up, so that only one of several callers succeeds.
  if (isUnchanged && command.ifRevision === undefined) return current;
  const updatedFields = { name, value, revision: ++draft.revision, renameId };
  const rows = current.map((row) => ({ ...row, ...updatedFields, address: addressFor(row) }));
  for (const row of vacated) unbind(workspace, row);
  for (const row of rows) draft.put(row);
  return rows;
}
