/**
 * The note of the overrides that the previous start had. An override that was left in a deployment says nothing about a
 * later copy, so only the first of consecutive starts with it can confirm a copy or adopt a clone.
 */
import { ok, type Result } from '@hedgerow/core';
import type { Store } from './types.ts';

type StartOverride = 'adopt' | 'alone';
type StartOverrides = Readonly<Partial<Record<StartOverride, boolean>>>;

const overridesNote = 'overrides';

function enabledOverrides(options: StartOverrides): readonly StartOverride[] {
  return (['adopt', 'alone'] as const).filter((name) => options[name] === true);
}

/** The overrides of this start that the previous start had too. Codes: `storage-...`. */
export function repeatedOverrides(
  store: Pick<Store, 'note'>,
  options: StartOverrides,
): Result<readonly StartOverride[]> {
  const note = store.note(overridesNote);
  if (!note.ok) return note;
  const previous = note.value?.split(' ') ?? [];
  return ok(enabledOverrides(options).filter((name) => previous.includes(name)));
}

/** Stores the overrides of this start, if they differ from the stored ones. Codes: `storage-...`. */
export function storeOverrides(
  store: Pick<Store, 'note' | 'putNotes'>,
  options: StartOverrides,
): Result<void> {
  const note = store.note(overridesNote);
  if (!note.ok) return note;
  const current = enabledOverrides(options).join(' ') || undefined;
  return current === note.value ? ok(undefined) : store.putNotes({ [overridesNote]: current });
}
