/** Collects the plugins' ADDs for metrics. Plugins append a note on each ADD to a file, but only while it exists. */
import fs, { closeSync, openSync, readFileSync, rmSync, truncateSync } from 'node:fs';
import {
  type AddNote,
  addNoteText,
  addsPath,
  appendBounded,
  parseAddNotes,
  type RunPlace,
  runPlace,
} from '@hedgerow/core/internal/claims';
import { readBootId } from './prepareRoot.ts';

/**
 * Records an allocation for the metrics, on behalf of a driver in another process. It does nothing unless the agent
 * collects metrics.
 */
export function recordAddTiming(runDir: string, timing: AddNote): void {
  try {
    const place = runPlace(runDir, readBootId());
    if (place !== undefined) appendBounded(fs, addsPath(place), addNoteText(timing));
  } catch {
    // Ignore the error, because a failure to record metrics must not fail the allocation.
  }
}

/**
 * Removes and returns the ADD timings that plugins have written since the last call. The first call creates their file.
 * A timing that is written during the call may be lost.
 */
export function drainAddTimings(place: RunPlace): readonly AddNote[] {
  const path = addsPath(place);
  try {
    const text = readFileSync(path, 'latin1');
    if (text !== '') truncateSync(path);
    return parseAddNotes(text);
  } catch {
    createTimingsFile(path);
    return [];
  }
}

/** Creates the file for ADD timings. That fails if this boot's directory is missing, but then there are no ADDs. */
function createTimingsFile(path: string): void {
  try {
    closeSync(openSync(path, 'a', 0o600));
  } catch {
    // Ignore the error. The next call of `drainAddTimings` tries again to create the file.
  }
}

/** Removes the file for ADD timings, so that plugins stop recording them. */
export function stopAddTimings(place: RunPlace): void {
  rmSync(addsPath(place), { force: true });
}
