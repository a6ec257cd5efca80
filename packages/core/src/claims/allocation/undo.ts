/**
 * Undo of one claim: afterwards it holds nothing and cannot come to hold anything that an answer shows.
 * Idempotent and safe at any time, by anyone, however often, against an ADD that is still on its way:
 * that ADD finds its preparation or its record gone and answers with an error.
 */
import { type Attachment, attachmentPath, preparedPath, recordPath } from '../layout/attachment.ts';
import { addOf, endingPath, removeAttachment, removeEndings } from '../layout/ending.ts';
import {
  findHeld,
  type HeldAddress,
  isAbsent,
  isOccupied,
  removeEmpty,
  removeEntry,
} from '../layout/entry.ts';
import { claimsIn, namesOf } from '../layout/list.ts';
import type { RunPlace } from '../layout/paths.ts';
import { type ClaimRecord, parseRecord } from '../layout/record.ts';
import type { FileError, Files } from '../types.ts';

/** Where a claim may hold an address. */
type Places = Pick<ClaimRecord, 'pool' | 'block' | 'candidates'> & Partial<ClaimRecord>;

export interface UndoOptions {
  /** False for an address that was never answered, which need not rest. Default true. */
  readonly rest?: boolean;
  /** What the record said, for an ADD that undoes its own claim: the record itself may be gone. */
  readonly record?: Places;
  /** True for an ADD that knows that its own claim got no address: then there is nothing to look for. */
  readonly unplaced?: boolean;
}

/** Frees whatever the claim holds, then forgets it. On an error the record stays, for the next try. */
export function undoClaim(
  files: Files,
  place: RunPlace,
  attachment: Attachment,
  claim: string,
  { rest = true, record, unplaced = false }: UndoOptions = {},
): FileError {
  const error = destroyPrepared(files, preparedPath(place, attachment, claim), claim);
  if (error !== undefined) return error;
  const path = recordPath(place, attachment, claim);
  if (!unplaced) {
    const read = files.readlink(path);
    if (typeof read === 'string' && !isAbsent(read)) return read;
    const known = typeof read === 'string' ? record : (parseRecord(read.target) ?? record);
    const failed =
      known && freeCandidates(files, place, claim, known, rest ? attachment : undefined);
    if (failed !== undefined) return failed;
  }
  const last = files.unlink(path);
  return isAbsent(last) ? undefined : last;
}

/** Removes `<claim>.new`. Its owner links at most once into it, so the second round is the last. */
function destroyPrepared(files: Files, path: string, claim: string): FileError {
  for (let round = 0; ; round++) {
    const error = files.rmdir(path);
    if (error === undefined || isAbsent(error)) return undefined;
    if (!isOccupied(error) || round === 2) return error;
    const unlinked = files.unlink(`${path}/${claim}`);
    if (unlinked !== undefined && !isAbsent(unlinked)) return unlinked;
  }
}

function freeCandidates(
  files: Files,
  place: RunPlace,
  claim: string,
  record: Places,
  owner: Attachment | undefined,
): FileError {
  const held = findHeld(files, place, claim, record);
  if (held !== undefined) return removeEntry(files, place, held, owner);
  // An earlier undo, or one while the ADD renamed, may have left an empty directory behind.
  for (const address of record.candidates) {
    const error = removeEmpty(files, place, record.pool, record.block, address);
    if (error !== undefined) return error;
  }
  return undefined;
}

/**
 * DEL: one look at what the attachment holds, and the undo of exactly that. It does not loop: that would
 * free an attachment that was added again meanwhile. Goes on after an error and returns the first.
 */
export function detach(files: Files, place: RunPlace, attachment: Attachment): FileError {
  const names = namesOf(files, place, attachment);
  if (typeof names === 'string') return names;
  // Nothing is held, and so nothing is written: that works where the directory is read-only, too.
  if (names.length === 0) {
    files.rmdir(attachmentPath(place, attachment));
    return undefined;
  }
  // First, so that an ADD after a DEL that was killed on its way undoes what is left.
  removeEndings(files, place, attachment, names);
  const first = undoAll(files, place, attachment, claimsIn(names));
  const error = files.rmdir(attachmentPath(place, attachment));
  return first ?? (isAbsent(error) || isOccupied(error) ? undefined : error);
}

/**
 * An ADD was answered, and nobody took the answer. Example: its caller was killed while it waited for an address, and the DEL that
 * followed found nothing yet.
 */
export function takeBack(
  files: Files,
  place: RunPlace,
  attachment: Attachment,
  held: readonly HeldAddress[],
): void {
  for (const add of new Set(held.map(({ claim }) => addOf(claim))))
    files.unlink(endingPath(place, attachment, add));
  undoUnused(files, place, attachment, held);
}

/** Undoes claims whose addresses need no cooldown, because no container had them. */
export function undoUnused(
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

/** Undoes these claims, going on after an error; returns the first. */
export function undoAll(
  files: Files,
  place: RunPlace,
  attachment: Attachment,
  claims: readonly string[],
): FileError {
  let first: FileError;
  for (const claim of claims) first = undoClaim(files, place, attachment, claim) ?? first;
  return first;
}
