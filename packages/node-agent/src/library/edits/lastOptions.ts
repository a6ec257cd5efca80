/** Remembers a list option from the last start that applied it, so that a later start applies only what was edited. */
import { isDeepStrictEqual } from 'node:util';
import { ok, type Result } from '@hedgerow/core';
import type { RunningMember } from '../runningMember.ts';

/**
 * Calls `apply` unless the option is unchanged, and stores the option once that has succeeded. `last` is undefined at a first
 * start, and after a release that did not store it. Codes: those of `apply`, and `storage-...`.
 */
export async function applyIfEdited(
  { notes }: RunningMember,
  option: 'pools' | 'ranges',
  items: readonly string[],
  apply: (last: readonly string[] | undefined) => Promise<Result<unknown>>,
): Promise<Result<void>> {
  const noteName = `option ${option}`;
  const note = notes.note(noteName);
  if (!note.ok) return note;
  const last: readonly string[] | undefined = note.value && JSON.parse(note.value);
  if (isDeepStrictEqual(last ?? [], items)) return ok(undefined);
  const applied = await apply(last);
  if (applied.ok) return notes.putNotes({ [noteName]: JSON.stringify(items) });
  const alternative = last === undefined ? 'omit it' : 'undo the edit';
  const message = `Cannot apply \`${option}\`. ${applied.error.message} To open without that change, ${alternative}.`;
  return { ok: false, error: { ...applied.error, message } };
}
