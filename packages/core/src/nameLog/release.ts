/** The command `release`. It checks its condition in all pools before its first change. */
import { ok, refuse } from '../result.ts';
import type { Draft } from './draft.ts';
import { bindingOf } from './rows.ts';
import type { NameBinding, NameOutcome, NameRelease } from './types.ts';
import { refuseRevision, unbind, type Workspace } from './workspace.ts';

/** Removes the selected bindings from the draft, and returns them. A refused release removes none. */
export function release(space: Workspace, command: NameRelease): NameOutcome {
  const held = selectedBy(space.draft, command);
  if (command.conditional) {
    const { ifRevision } = command.conditional;
    if (held.length === 0) return refuse('unknown-name', 'nothing matches the release');
    const changed = held.find(({ revision = 0 }) => revision !== ifRevision);
    if (changed) return refuseRevision(changed, ifRevision);
  }
  for (const binding of held) unbind(space, binding);
  return ok(held.map(bindingOf));
}

function selectedBy(draft: Draft, command: NameRelease): readonly NameBinding[] {
  const { name, address } = command.conditional ?? command;
  return [...new Set(command.pools)].flatMap((pool) => {
    const held =
      name === undefined ? draft.byAddress(pool, address ?? '') : draft.byName(pool, name);
    return held && (address === undefined || held.address === address) ? [held] : [];
  });
}
