/**
 * Detects deleted claim records. An entry without a record is normally garbage, but after such a deletion it may belong
 * to a running container.
 *
 * Two markers tell the cases apart. `_complete` is created with this boot's directory, beside the networks, and is lost
 * if they are all deleted. `_.<network>` says that a network has had a directory. Hedgerow never removes such a
 * directory, so if one is missing, it removes `_complete` too.
 */

import type { FileError, Files } from '../types.ts';
import { ignoreExists } from './access.ts';
import { networkPath } from './attachment.ts';
import { listEntries, ownerOf } from './list.ts';
import { knownNetworkPath, type RunPlace, recordsMarkerPath } from './paths.ts';

/**
 * Declares that no claim record is missing, so that an allocated address without one may be released. Call it only for
 * a new run directory, or after an operator confirms that no running container has lost its record: see
 * `giveUpRecords`.
 */
export function completeRecords(files: Files, place: RunPlace): FileError {
  return ignoreExists(files.symlink('published', recordsMarkerPath(place)));
}

/** True if there is no sign that claim records were deleted from outside Hedgerow. */
export function areRecordsComplete(files: Files, place: RunPlace): boolean {
  return files.lstat(recordsMarkerPath(place)) !== 'ENOENT';
}

/** Like `areRecordsComplete`, but first marks the records as incomplete if this network's directory is missing. */
export function hasAllRecords(files: Files, place: RunPlace, network: string): boolean {
  if (files.lstat(networkPath(place, network)) === 'ENOENT') markRecordsIncomplete(files, place);
  // Check the marker last: a concurrent deletion of the records removes it too.
  return areRecordsComplete(files, place);
}

/** Makes the directory of a network. Safe to repeat. */
export function createNetworkDirectory(files: Files, place: RunPlace, network: string): FileError {
  const error = files.mkdir(networkPath(place, network));
  if (error !== undefined) return ignoreExists(error);
  const markerError = files.symlink('published', knownNetworkPath(place, network));
  if (markerError === 'EEXIST') markRecordsIncomplete(files, place);
  return undefined;
}

/**
 * Accepts the loss of deleted claim records, so that the sweep releases their addresses. The containers with those
 * addresses must have stopped.
 */
export function giveUpRecords(files: Files, place: RunPlace): FileError {
  const owners = [...listEntries(files, place)].map((entry) => ownerOf(files, place, entry));
  for (const network of new Set(owners.flatMap((owner) => owner?.network ?? []))) {
    const error = createNetworkDirectory(files, place, network);
    if (error !== undefined) return error;
  }
  return completeRecords(files, place);
}

function markRecordsIncomplete(files: Files, place: RunPlace): void {
  files.unlink(recordsMarkerPath(place));
}
