/**
 * Whether all records are there: one that is missing may be garbage's, or a living container's whose record somebody removed.
 *
 * Two links tell. One stands beside the directories of the networks since the run directory of this boot was made, and goes with them. The other
 * says that a network has had a directory: nothing removes one, so where it is missing somebody did, and the first link goes too.
 */

import type { FileError, Files } from '../types.ts';
import { unlessThere } from './access.ts';
import { networkPath } from './attachment.ts';
import { listEntries, ownerOf } from './list.ts';
import { knownNetworkPath, type RunPlace, recordsMarkPath } from './paths.ts';

/**
 * From now on an address without its record is garbage. Only for a new directory, or on an operator's word that no
 * container lives whose record was removed: see `giveUpRecords`.
 */
export function completeRecords(files: Files, place: RunPlace): FileError {
  return unlessThere(files.symlink('published', recordsMarkPath(place)));
}

/** True while no record of a claim can have been removed by anybody but its owner. */
export function areRecordsComplete(files: Files, place: RunPlace): boolean {
  return files.lstat(recordsMarkPath(place)) !== 'ENOENT';
}

/** The same as far as one network goes, and for all from now on where that is not so. */
export function hasAllRecords(files: Files, place: RunPlace, network: string): boolean {
  if (files.lstat(networkPath(place, network)) === 'ENOENT') missRecords(files, place);
  // Looked for last: who removes the records removes the mark with them.
  return areRecordsComplete(files, place);
}

/** Makes the directory of a network. Safe to repeat. */
export function openNetwork(files: Files, place: RunPlace, network: string): FileError {
  const error = files.mkdir(networkPath(place, network));
  if (error !== undefined) return unlessThere(error);
  const marked = files.symlink('published', knownNetworkPath(place, network));
  if (marked === 'EEXIST') missRecords(files, place);
  return undefined;
}

/** No container lives whose record was removed: all those records are given up, and their addresses are garbage. */
export function giveUpRecords(files: Files, place: RunPlace): FileError {
  const owners = [...listEntries(files, place)].map((entry) => ownerOf(files, place, entry));
  for (const network of new Set(owners.flatMap((owner) => owner?.network ?? []))) {
    const error = openNetwork(files, place, network);
    if (error !== undefined) return error;
  }
  return completeRecords(files, place);
}

function missRecords(files: Files, place: RunPlace): void {
  files.unlink(recordsMarkPath(place));
}
