/**
 * Undoes claims. An undone claim has no address, and no ADD can return one through it. Idempotent, and safe for any
 * process at any time: a concurrent ADD finds its prepared directory or its record gone, and fails.
 */

import { addIdOf, outcomePath, removeAttachment, removeOutcomes } from '../layout/addOutcome.ts';
import {
  type Attachment,
  attachmentPath,
  preparedClaimPath,
  recordPath,
} from '../layout/attachment.ts';
import {
  findHeld,
  type HeldAddress,
  isAbsent,
  isNotEmptyError,
  removeEmptyEntry,
  removeEntry,
} from '../layout/entry.ts';
import { listAttachmentFiles, parseClaimIds } from '../layout/list.ts';
import type { RunPlace } from '../layout/paths.ts';
import { type ClaimRecord, parseRecord } from '../layout/record.ts';
import type { FileError, Files } from '../types.ts';

/** The pool, the block and the candidate addresses of a claim. */
type ClaimCandidates = Pick<ClaimRecord, 'pool' | 'block' | 'candidates'> & Partial<ClaimRecord>;

export interface UndoOptions {
  /** False skips the cooldown, for an address that no container received. Default: true. */
  readonly rest?: boolean;
  /** The content of the claim's record. An ADD that undoes its own claim passes it, because the record may be gone. */
  readonly record?: ClaimCandidates;
  /** True if the caller knows that the claim got no address, so that the undo need not search for one. */
  readonly unplaced?: boolean;
}

/** Releases the claim's address, if any, and removes its record. After an error the record stays for a retry. */
export function undoClaim(
  files: Files,
  place: RunPlace,
  attachment: Attachment,
  claim: string,
  { rest = true, record, unplaced = false }: UndoOptions = {},
): FileError {
  const error = removePreparedDir(files, preparedClaimPath(place, attachment, claim), claim);
  if (error !== undefined) return error;
  const path = recordPath(place, attachment, claim);
  if (!unplaced) {
    const read = files.readlink(path);
    if (typeof read === 'string' && !isAbsent(read)) return read;
    const knownRecord = typeof read === 'string' ? record : (parseRecord(read.target) ?? record);
    const releaseError =
      knownRecord &&
      freeCandidates(files, place, claim, knownRecord, rest ? attachment : undefined);
    if (releaseError !== undefined) return releaseError;
  }
  const unlinkError = files.unlink(path);
  return isAbsent(unlinkError) ? undefined : unlinkError;
}

/**
 * Removes the temporary directory that an ADD prepares for a claim. If that ADD still runs, it may create its link
 * there meanwhile. It does so only once, so the retries are bounded.
 */
function removePreparedDir(files: Files, path: string, claim: string): FileError {
  for (let round = 0; ; round++) {
    const error = files.rmdir(path);
    if (error === undefined || isAbsent(error)) return undefined;
    if (!isNotEmptyError(error) || round === 2) return error;
    const claimUnlinkError = files.unlink(`${path}/${claim}`);
    if (claimUnlinkError !== undefined && !isAbsent(claimUnlinkError)) return claimUnlinkError;
  }
}

function freeCandidates(
  files: Files,
  place: RunPlace,
  claim: string,
  record: ClaimCandidates,
  owner: Attachment | undefined,
): FileError {
  const held = findHeld(files, place, claim, record);
  if (held !== undefined) return removeEntry(files, place, held, owner);
  // Remove empty address directories, which an earlier undo or one that raced with the ADD's rename may have left.
  for (const address of record.candidates) {
    const error = removeEmptyEntry(files, place, record.pool, record.block, address);
    if (error !== undefined) return error;
  }
  return undefined;
}

/**
 * DEL: lists the attachment's claims once, and undoes exactly those. Listing again could release the addresses of a new
 * ADD. Continues after errors, and returns one of them.
 */
export function detach(files: Files, place: RunPlace, attachment: Attachment): FileError {
  const names = listAttachmentFiles(files, place, attachment);
  if (typeof names === 'string') return names;
  // There is nothing to release, so succeed even on a read-only file system.
  if (names.length === 0) {
    files.rmdir(attachmentPath(place, attachment));
    return undefined;
  }
  // Remove the `answered` links first: if this DEL is killed, the next ADD then undoes the remaining claims.
  removeOutcomes(files, place, attachment, names);
  const undoError = undoAllClaims(files, place, attachment, parseClaimIds(names));
  const error = files.rmdir(attachmentPath(place, attachment));
  return undoError ?? (isAbsent(error) || isNotEmptyError(error) ? undefined : error);
}

/**
 * Undoes a successful ADD whose result could not be delivered. For example, its caller was killed while the ADD waited,
 * and the DEL that followed found nothing to release yet.
 */
export function takeBack(
  files: Files,
  place: RunPlace,
  attachment: Attachment,
  held: readonly HeldAddress[],
): void {
  for (const add of new Set(held.map(({ claim }) => addIdOf(claim))))
    files.unlink(outcomePath(place, attachment, add));
  undoUnusedClaims(files, place, attachment, held);
}

/** Undoes claims whose addresses need no cooldown, because no container had them. */
export function undoUnusedClaims(
  files: Files,
  place: RunPlace,
  attachment: Attachment,
  held: readonly HeldAddress[],
): void {
  for (const { claim, pool, block, address } of held) {
    const record = { pool, block, candidates: [address] };
    undoClaim(files, place, attachment, claim, { rest: false, record });
  }
  removeAttachment(files, place, attachment);
}

/** Undoes these claims. Continues after errors, and returns the last. */
export function undoAllClaims(
  files: Files,
  place: RunPlace,
  attachment: Attachment,
  claims: readonly string[],
): FileError {
  let undoError: FileError;
  for (const claim of claims) undoError = undoClaim(files, place, attachment, claim) ?? undoError;
  return undoError;
}
