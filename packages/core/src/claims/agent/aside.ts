/**
 * Frees an address that its owner seems to have left, in two steps with a last look between them.
 *
 * `setAside` renames the entry: the address stays taken, but no ADD finds it held any more. An ADD that
 * answered it had seen it before; so had its namespace been there before, and a look after `setAside` sees
 * it. That look decides between `putBack` and `freeAside`. Whoever dies between leaves an entry aside, which
 * `putBackAll` returns at the next start: without its record it is garbage for the sweep.
 */

import { undoClaim } from '../allocation/undo.ts';
import { namesIn } from '../layout/access.ts';
import type { Attachment } from '../layout/attachment.ts';
import { queueRelease } from '../layout/changes.ts';
import { removeAttachment } from '../layout/ending.ts';
import {
  areas,
  findHeld,
  type HeldAddress,
  isAbsent,
  lookOrder,
  removeEmpty,
} from '../layout/entry.ts';
import {
  addressPath,
  areaPath,
  blockPath,
  isClaimId,
  parseAddressName,
  parseBlockName,
  poolsPath,
  type RunPlace,
} from '../layout/paths.ts';
import type { ClaimRecord } from '../layout/record.ts';
import { markResting } from '../layout/resting.ts';
import type { FileError, FileErrorCode, Files } from '../types.ts';

const ending = '.aside';

/** The address that the claim held and that nobody finds held now; undefined when it held none, or an errno. */
export function setAside(
  files: Files,
  place: RunPlace,
  claim: string,
  record: ClaimRecord,
): HeldAddress | undefined | FileErrorCode {
  const held = findHeld(files, place, claim, record);
  if (held === undefined) return undefined;
  return renameEntry(files, place, held, claim, claim + ending) ?? held;
}

/** Undoes `setAside`. */
export function putBack(files: Files, place: RunPlace, held: HeldAddress): FileError {
  return renameEntry(files, place, held, held.claim + ending, held.claim);
}

/** Frees what was set aside, and the claim with it. On an error the record stays, for the next try. */
export function freeAside(
  files: Files,
  place: RunPlace,
  attachment: Attachment,
  held: HeldAddress,
): FileError {
  markResting(files, place, held.pool, held.address, attachment);
  queueRelease(files, place, held);
  for (const area of areas) {
    const directory = addressPath(place, held.pool, area, held.block, held.address);
    const error = files.unlink(`${directory}/${held.claim}${ending}`);
    if (error !== undefined && !isAbsent(error)) return error;
  }
  const left = removeEmpty(files, place, held.pool, held.block, held.address);
  return left ?? forget(files, place, attachment, held.claim);
}

/** Undoes a claim that holds nothing, and removes the attachment when that was its last. */
export function forget(
  files: Files,
  place: RunPlace,
  attachment: Attachment,
  claim: string,
): FileError {
  return undoClaim(files, place, attachment, claim) ?? removeAttachment(files, place, attachment);
}

/** Puts back whatever a killed program set aside. Only while nobody else sets aside. */
export function putBackAll(files: Files, place: RunPlace): number {
  const steps = putBackSteps(files, place);
  for (let step = steps.next(); ; step = steps.next()) if (step.done) return step.value;
}

/** The same with one step per address. The caller may move blocks between steps: it still finds every entry. */
export function* putBackSteps(files: Files, place: RunPlace): Generator<void, number> {
  let count = 0;
  for (const directories of takenAddresses(files, place)) {
    yield;
    for (const directory of directories) {
      const names = files.readdir(directory);
      if (typeof names === 'string') continue;
      count += putBackIn(files, directory, names);
      break;
    }
  }
  return count;
}

function putBackIn(files: Files, directory: string, names: readonly string[]): number {
  let count = 0;
  for (const name of names) {
    const claim = name.endsWith(ending) ? name.slice(0, -ending.length) : '';
    if (!isClaimId(claim)) continue;
    if (files.rename(`${directory}/${name}`, `${directory}/${claim}`) === undefined) count += 1;
  }
  return count;
}

/** A block may move at any moment, see `lookOrder`. */
function renameEntry(
  files: Files,
  place: RunPlace,
  { pool, block, address }: HeldAddress,
  from: string,
  to: string,
): FileError {
  let error: FileError;
  for (const area of lookOrder) {
    const directory = addressPath(place, pool, area, block, address);
    error = files.rename(`${directory}/${from}`, `${directory}/${to}`);
    if (!isAbsent(error)) return error;
  }
  return error;
}

/** For each taken address, the paths that its directory can have. */
function* takenAddresses(files: Files, place: RunPlace): Generator<readonly string[], void> {
  for (const pool of namesIn(files, poolsPath(place))) {
    for (const name of areas.flatMap((area) => namesIn(files, areaPath(place, pool, area)))) {
      const block = parseBlockName(name);
      if (block === undefined) continue;
      const paths = areas.map((area) => blockPath(place, pool, area, block));
      for (const address of paths.flatMap((path) => namesIn(files, path))) {
        if (parseAddressName(address) !== undefined)
          yield paths.map((path) => `${path}/${address}`);
      }
    }
  }
}
