/**
 * Releases an address whose container seems to be gone, in two steps with a final check between them.
 *
 * `setAside` renames the entry: the address stays allocated, but no ADD finds the claim any more. An ADD that returned
 * the address saw the entry before the rename, so its namespace existed by then, and a check after `setAside` sees it.
 * That check decides between `putBack` and `freeAside`.
 *
 * A crash in between leaves the entry renamed. `putBackAll` restores it at the next start, and the sweep removes it if
 * its record is gone.
 */

import { undoClaim } from '../allocation/undo.ts';
import { namesIn } from '../layout/access.ts';
import { removeAttachment } from '../layout/addOutcome.ts';
import type { Attachment } from '../layout/attachment.ts';
import { queueRelease } from '../layout/changes.ts';
import { startCooldown } from '../layout/cooldown.ts';
import {
  blockAreas,
  findHeld,
  type HeldAddress,
  isAbsent,
  lookupOrder,
  removeEmptyEntry,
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
import type { FileError, FileErrorCode, Files } from '../types.ts';

const hiddenSuffix = '.aside';

/**
 * Hides a claim from ADDs by renaming its link in the address's directory. The address stays allocated. Returns that
 * address, undefined if the claim has none, or an errno.
 */
export function setAside(
  files: Files,
  place: RunPlace,
  claim: string,
  record: ClaimRecord,
): HeldAddress | undefined | FileErrorCode {
  const held = findHeld(files, place, claim, record);
  if (held === undefined) return undefined;
  return renameEntry(files, place, held, claim, claim + hiddenSuffix) ?? held;
}

/** Undoes `setAside`, so that ADDs find the claim again. */
export function putBack(files: Files, place: RunPlace, held: HeldAddress): FileError {
  return renameEntry(files, place, held, held.claim + hiddenSuffix, held.claim);
}

/**
 * Releases an address whose claim `setAside` has hidden, and removes the claim. After an error, the claim's record
 * stays for a retry.
 */
export function freeAside(
  files: Files,
  place: RunPlace,
  attachment: Attachment,
  held: HeldAddress,
): FileError {
  startCooldown(files, place, held.pool, held.address, attachment);
  queueRelease(files, place, held);
  for (const area of blockAreas) {
    const directory = addressPath(place, held.pool, area, held.block, held.address);
    const error = files.unlink(`${directory}/${held.claim}${hiddenSuffix}`);
    if (error !== undefined && !isAbsent(error)) return error;
  }
  const removeError = removeEmptyEntry(files, place, held.pool, held.block, held.address);
  return removeError ?? forget(files, place, attachment, held.claim);
}

/** Undoes a claim that has no address, and removes the attachment if it has no other claims. */
export function forget(
  files: Files,
  place: RunPlace,
  attachment: Attachment,
  claim: string,
): FileError {
  return undoClaim(files, place, attachment, claim) ?? removeAttachment(files, place, attachment);
}

/**
 * Restores the claims that a killed process hid with `setAside`, and counts them. No other process may call `setAside`
 * meanwhile.
 */
export function putBackAll(files: Files, place: RunPlace): number {
  const steps = restoreHiddenSteps(files, place);
  for (let step = steps.next(); ; step = steps.next()) if (step.done) return step.value;
}

/**
 * Runs `putBackAll` with one step per address. It finds every hidden claim even if the caller moves blocks between
 * steps.
 */
export function* restoreHiddenSteps(files: Files, place: RunPlace): Generator<void, number> {
  let count = 0;
  for (const directories of allocatedAddressPaths(files, place)) {
    yield;
    for (const directory of directories) {
      const names = files.readdir(directory);
      if (typeof names === 'string') continue;
      count += restoreHiddenClaims(files, directory, names);
      break;
    }
  }
  return count;
}

function restoreHiddenClaims(files: Files, directory: string, names: readonly string[]): number {
  let count = 0;
  for (const name of names) {
    const claim = name.endsWith(hiddenSuffix) ? name.slice(0, -hiddenSuffix.length) : '';
    if (!isClaimId(claim)) continue;
    if (files.rename(`${directory}/${name}`, `${directory}/${claim}`) === undefined) count += 1;
  }
  return count;
}

/**
 * Renames a claim's link in the directory of its address. Tries both `blocks/` and `draining/`, because the agent may
 * move the block between them at any moment.
 */
function renameEntry(
  files: Files,
  place: RunPlace,
  { pool, block, address }: HeldAddress,
  from: string,
  to: string,
): FileError {
  let error: FileError;
  for (const area of lookupOrder) {
    const directory = addressPath(place, pool, area, block, address);
    error = files.rename(`${directory}/${from}`, `${directory}/${to}`);
    if (!isAbsent(error)) return error;
  }
  return error;
}

/** Yields, for each allocated address, the paths that its directory can have. */
function* allocatedAddressPaths(files: Files, place: RunPlace): Generator<readonly string[], void> {
  for (const pool of namesIn(files, poolsPath(place))) {
    for (const name of blockAreas.flatMap((area) => namesIn(files, areaPath(place, pool, area)))) {
      const block = parseBlockName(name);
      if (block === undefined) continue;
      const paths = blockAreas.map((area) => blockPath(place, pool, area, block));
      for (const address of paths.flatMap((path) => namesIn(files, path))) {
        if (parseAddressName(address) !== undefined)
          yield paths.map((path) => `${path}/${address}`);
      }
    }
  }
}
