/** The table of sticky names that an earlier start stored. */
import type { NameBinding } from '@hedgerow/core/internal/cluster';
import { bindingsShape } from '@hedgerow/core/internal/codec';
import type { Notes } from '../member/setup/start.ts';

/** The note that holds the table of sticky names. */
export const stickyNamesNote = 'names';

/** Loads the table of sticky names. Returns an empty table if its note cannot be read. */
export function loadStickyNames(notes: Notes): readonly NameBinding[] {
  const note = notes.note(stickyNamesNote);
  try {
    return bindingsShape.parse(JSON.parse((note.ok && note.value) || '[]'));
  } catch {
    return [];
  }
}
