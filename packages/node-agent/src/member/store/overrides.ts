/**
 * The note of the overrides that the previous start had. An override that was left in a deployment says nothing about a
 * later copy, so only the first of consecutive starts with it can confirm a copy or adopt a clone.
 */
import { ok, type Result } from '@hedgerow/core';
import type { Store } from './types.ts';

type RecoveryFlag = 'adopt' | 'alone';
type RecoveryFlags = Readonly<Partial<Record<RecoveryFlag, boolean>>>;

const recoveryFlagsNoteName = 'overrides';

function enabledRecoveryFlags(options: RecoveryFlags): readonly RecoveryFlag[] {
  return (['adopt', 'alone'] as const).filter((name) => options[name] === true);
}

/** The overrides of this start that the previous start had too. Codes: `storage-...`. */
export function repeatedRecoveryFlags(
  store: Pick<Store, 'note'>,
  options: RecoveryFlags,
): Result<readonly RecoveryFlag[]> {
  const note = store.note(recoveryFlagsNoteName);
  if (!note.ok) return note;
  const previous = note.value?.split(' ') ?? [];
  return ok(enabledRecoveryFlags(options).filter((name) => previous.includes(name)));
}

/** Stores the overrides of this start, if they differ from the stored ones. Codes: `storage-...`. */
export function storeRecoveryFlags(
  store: Pick<Store, 'note' | 'putNotes'>,
  options: RecoveryFlags,
): Result<void> {
  const note = store.note(recoveryFlagsNoteName);
  if (!note.ok) return note;
  const current = enabledRecoveryFlags(options).join(' ') || undefined;
  return current === note.value
    ? ok(undefined)
    : store.putNotes({ [recoveryFlagsNoteName]: current });
}
