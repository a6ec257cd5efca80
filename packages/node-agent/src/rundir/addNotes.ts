/** Counts the ADDs of plugins, for who wants to know: they note them in a file while there is one. */
import fs, { closeSync, openSync, readFileSync, rmSync, truncateSync } from 'node:fs';
import {
  type AddNote,
  addNoteText,
  addsPath,
  parseAddNotes,
  type RunPlace,
  runPlace,
} from '@hedgerow/core/claims';
import { appendOver } from '@hedgerow/core/internal/addNotes';
import { readBootId } from './prepareRoot.ts';

/** Notes an allocation as the plugin does, for a driver that is a process of its own. Does nothing while no agent counts. */
export function noteAdd(runDir: string, note: AddNote): void {
  try {
    const place = runPlace(runDir, readBootId());
    if (place !== undefined) appendOver(fs, addsPath(place), addNoteText(note));
  } catch {
    // A missing note must not fail the allocation.
  }
}

/** What plugins noted since the last call; the first call lets them begin. What is written meanwhile may be lost. */
export function takeAddNotes(place: RunPlace): readonly AddNote[] {
  const path = addsPath(place);
  try {
    const text = readFileSync(path, 'latin1');
    if (text !== '') truncateSync(path);
    return parseAddNotes(text);
  } catch {
    begin(path);
    return [];
  }
}

/** Without the directory of this boot there are no ADDs either. */
function begin(path: string): void {
  try {
    closeSync(openSync(path, 'a', 0o600));
  } catch {
    // The next call tries again.
  }
}

/** Nobody counts any more: plugins note nothing. */
export function endAddNotes(place: RunPlace): void {
  rmSync(addsPath(place), { force: true });
}
