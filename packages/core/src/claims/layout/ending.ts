/**
 * How an ADD ended: a link beside its claims that is made once, by whoever comes first. The ADD itself makes it before
 * it answers, or a later ADD of the same container does, which takes the first for killed and undoes its claims. So no
 * ADD is answered whose addresses somebody frees, and none is undone that was answered.
 *
 * Example: an ADD claimed an IPv4 address and is slow to find an IPv6 one. A second ADD of the container comes and
 * makes the link `undone`. The first finds that link when it wants to answer, and fails. Had it been faster, the second
 * would have found `answered`, and left everything as it is, even when an operator released one of the two addresses.
 */

import type { FileError, FileErrorCode, Files } from '../types.ts';
import { type Attachment, attachmentPath } from './attachment.ts';
import { isAbsent, isOccupied } from './entry.ts';
import { isClaimId, type RunPlace } from './paths.ts';

/** Answered: its addresses stay until a DEL. Undone: it can never be answered. */
export type Ending = 'answered' | 'undone';

const suffix = '.end';
/** Hex digits that number the claims of one ADD. */
const countDigits = 4;

/** The id of one of the claims of an ADD. `add`: 16 to 60 hex digits that no ADD had before. */
export function claimId(add: string, count: number): string {
  return add + count.toString(16).padStart(countDigits, '0');
}

/** The ADD that a claim belongs to. */
export function addOf(claim: string): string {
  return claim.slice(0, -countDigits);
}

/** Where the ending of an ADD stands. */
export function endingPath(place: RunPlace, attachment: Attachment, add: string): string {
  return `${attachmentPath(place, attachment)}/${add}${suffix}`;
}

/** Ends an ADD, unless it has ended. Answers how it did; an errno when nothing can be said. */
export function endAdd(
  files: Files,
  place: RunPlace,
  attachment: Attachment,
  add: string,
  ending: Ending,
): Ending | FileErrorCode {
  const path = endingPath(place, attachment, add);
  const error = files.symlink(ending, path);
  if (error === undefined) return ending;
  if (error !== 'EEXIST') return error;
  const read = files.readlink(path);
  if (typeof read === 'string') return read;
  return read.target === 'answered' ? 'answered' : 'undone';
}

/** In the place of an ADD: all of an attachment make this ending, and only the first can. */
const anyAdd = 'e'.repeat(16);

/**
 * Of ADDs of one attachment that come at once only one is answered: the others get `EEXIST`. Example: a runtime sends an ADD twice, with ptp. Were
 * both answered, the second would find the interface of the first there and take its answer back by a DEL, which frees the addresses of both.
 *
 * The link also records the key of the container's name, for a pool that becomes sticky later.
 */
export function beAnswered(
  files: Files,
  place: RunPlace,
  attachment: Attachment,
  key: string = '',
): FileError {
  return files.symlink(`answered:${key}`, endingPath(place, attachment, anyAdd));
}

/** Undefined until an ADD of the attachment is answered. `key`: empty without a name, and undefined after an ADD of an earlier release. */
export function answeredAs(
  files: Files,
  place: RunPlace,
  attachment: Attachment,
): { readonly key: string | undefined } | undefined {
  const read = files.readlink(endingPath(place, attachment, anyAdd));
  return typeof read === 'string' ? undefined : { key: read.target.split(':')[1] };
}

/** Removes these endings, of the names that stand in the directory of an attachment. */
export function removeEndings(
  files: Files,
  place: RunPlace,
  attachment: Attachment,
  names: readonly string[],
): void {
  for (const name of names) {
    if (isEnding(name)) files.unlink(`${attachmentPath(place, attachment)}/${name}`);
  }
}

/** Removes an attachment that has no claims any more. One that has some stays as it is, which is no error. */
export function removeAttachment(files: Files, place: RunPlace, attachment: Attachment): FileError {
  const path = attachmentPath(place, attachment);
  const names = files.readdir(path);
  if (typeof names === 'string') return isAbsent(names) ? undefined : names;
  if (!names.every(isEnding)) return undefined;
  removeEndings(files, place, attachment, names);
  const error = files.rmdir(path);
  return isAbsent(error) || isOccupied(error) ? undefined : error;
}

/** True for the name of such a link. */
export function isEnding(name: string): boolean {
  return name.endsWith(suffix) && isClaimId(name.slice(0, -suffix.length));
}
