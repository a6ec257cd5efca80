/** Collects the plugins' ADDs for metrics. Plugins append a note on each ADD to a file, but only while it exists. */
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

/**
 * Records an allocation for the metrics, on behalf of a driver in another process. It does nothing unless the agent
 * collects metrics.
 */
export function noteAdd(runDir: string, note: AddNote): void {
  try {
    const place = runPlace(runDir, readBootId());
    if (place !== undefined) appendOver(fs, addsPath(place), addNoteText(note));
  } catch {
    // A missing note must not fail the allocation.
  }
}

/** Takes the notes written since the last call. The first call creates the file. A concurrent note may be lost. */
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

/** Creates the file. That fails if this boot's directory is missing, in which case there are no ADDs either. */
function begin(path: string): void {
  try {
    closeSync(openSync(path, 'a', 0o600));
  } catch {
    // The next call tries again.
  }
}

/** Removes the file, so that plugins stop writing notes. */
export function endAddNotes(place: RunPlace): void {
  rmSync(addsPath(place), { force: true });
}
