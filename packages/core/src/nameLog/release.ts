/** The command `release`. It checks its condition in all pools before its first change. */
import { ok, refuse } from '../result.ts';
import type { Draft } from './draft.ts';
import { bindingOf } from './rows.ts';
import type { NameBinding, NameOutcome, NameRelease } from './types.ts';
import { type CommandWorkspace, refuseRevisionMismatch, unbind } from './workspace.ts';

/** Removes the selected bindings from the draft, and returns them. A refused release removes none. */
export function release(workspace: CommandWorkspace, command: NameRelease): NameOutcome {
  const selected = selectBindings(workspace.draft, command);
  if (command.conditional) {
    const { ifRevision } = command.conditional;
    if (selected.length === 0) return refuse('unknown-name', 'nothing matches the release');
    const changed = selected.find(({ revision = 0 }) => revision !== ifRevision);
    if (changed) return refuseRevisionMismatch(changed, ifRevision);
  }
  for (const binding of selected) unbind(workspace, binding);
  return ok(selected.map(bindingOf));
}

function selectBindings(draft: Draft, command: NameRelease): readonly NameBinding[] {
  const { name, address } = command.conditional ?? command;
  return [...new Set(command.pools)].flatMap((pool) => {
    const selected =
      name === undefined ? draft.byAddress(pool, address ?? '') : draft.byName(pool, name);
    return selected && (address === undefined || selected.address === address) ? [selected] : [];
  });
}
