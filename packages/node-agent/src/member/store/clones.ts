/** The note that says which starts belong to clones, and whether this state directory is one. */
import { ok, type Result } from '@hedgerow/core';
import type { CloneRecord } from '@hedgerow/core/internal/cluster';
import type { Store } from './types.ts';

const clonesNoteName = 'clones';

/** Loads the record of clones. The row's checksum reveals damage. Codes: `storage-...`. */
export function loadClones(store: Pick<Store, 'note'>): Result<CloneRecord> {
  const note = store.note(clonesNoteName);
  if (!note.ok) return note;
  return ok(note.value === undefined ? { disowned: [] } : JSON.parse(note.value));
}

/** Stores the record of clones durably. Codes: `storage-...`. */
export function storeClones(store: Pick<Store, 'putNotes'>, record: CloneRecord): Result<void> {
  return store.putNotes({ [clonesNoteName]: JSON.stringify(record) });
}
