/**
 * The outcome of an ADD: a link beside its claims that only the first writer can create. The ADD writes
 * `answered` before it returns. A later ADD of the same attachment assumes that it was killed, and writes `undone`
 * before it undoes the claims. So an ADD is either answered or undone, never both.
 *
 * For example, an ADD has claimed an IPv4 address and is slow to find an IPv6 one. A second ADD writes `undone`, so the
 * first fails when it tries to answer. Had the first been faster, the second would have found `answered` and changed
 * nothing, even if an operator had released one of the two addresses.
 */

import type { FileError, FileErrorCode, Files } from '../types.ts';
import { type Attachment, attachmentPath } from './attachment.ts';
import { isAbsent, isNotEmptyError } from './entry.ts';
import { isClaimId, type RunPlace } from './paths.ts';

/**
 * The outcome of an ADD. If it is `answered`, its addresses stay until a DEL. If it is `undone`, it can never succeed.
 */
export type AddOutcome = 'answered' | 'undone';

const outcomeLinkSuffix = '.end';
/** Hex digits that number the claims of one ADD. */
const claimNumberDigits = 4;

/** The id of one of the claims of an ADD. `addId`: 16 to 60 hex digits that no ADD had before. */
export function claimId(addId: string, count: number): string {
  return addId + count.toString(16).padStart(claimNumberDigits, '0');
}

/** The ADD that a claim belongs to. */
export function addIdOf(claim: string): string {
  return claim.slice(0, -claimNumberDigits);
}

/** The path of the link that records an ADD's outcome. */
export function outcomePath(place: RunPlace, attachment: Attachment, addId: string): string {
  return `${attachmentPath(place, attachment)}/${addId}${outcomeLinkSuffix}`;
}

/** Records an ADD's outcome unless it already has one. Returns the outcome that counts, or an errno. */
export function recordOutcome(
  files: Files,
  place: RunPlace,
  attachment: Attachment,
  addId: string,
  outcome: AddOutcome,
): AddOutcome | FileErrorCode {
  const path = outcomePath(place, attachment, addId);
  const error = files.symlink(outcome, path);
  if (error === undefined) return outcome;
  if (error !== 'EEXIST') return error;
  const read = files.readlink(path);
  if (typeof read === 'string') return read;
  return read.target === 'answered' ? 'answered' : 'undone';
}

/** A placeholder ADD id. All ADDs of an attachment compete to create its link, and only the first succeeds. */
const sharedAddId = 'e'.repeat(16);

/**
 * Lets only one of an attachment's concurrent ADDs succeed: the others get `EEXIST`. For example, a runtime sends an
 * ADD twice through ptp. If both succeeded, the second would find the first one's interface and roll back with a DEL,
 * which releases the addresses of both.
 *
 * The link also records the key of the container's name, for a pool that becomes sticky later.
 */
export function writeAnsweredMarker(
  files: Files,
  place: RunPlace,
  attachment: Attachment,
  key: string = '',
): FileError {
  return files.symlink(`answered:${key}`, outcomePath(place, attachment, sharedAddId));
}

/**
 * Reads the sticky name's key from the attachment's successful ADD, or returns undefined if there was none. `key` is
 * empty for a container without a name, and undefined if an earlier release ran the ADD.
 */
export function readAnsweredMarker(
  files: Files,
  place: RunPlace,
  attachment: Attachment,
): { readonly key: string | undefined } | undefined {
  const read = files.readlink(outcomePath(place, attachment, sharedAddId));
  return typeof read === 'string' ? undefined : { key: read.target.split(':')[1] };
}

/** Removes the links that record whether an ADD was answered or undone. `names` lists the attachment's directory. */
export function removeOutcomes(
  files: Files,
  place: RunPlace,
  attachment: Attachment,
  names: readonly string[],
): void {
  for (const name of names) {
    if (isOutcomeLink(name)) files.unlink(`${attachmentPath(place, attachment)}/${name}`);
  }
}

/** Removes an attachment's directory. If the attachment still has claims, changes nothing and succeeds. */
export function removeAttachment(files: Files, place: RunPlace, attachment: Attachment): FileError {
  const path = attachmentPath(place, attachment);
  const names = files.readdir(path);
  if (typeof names === 'string') return isAbsent(names) ? undefined : names;
  if (!names.every(isOutcomeLink)) return undefined;
  removeOutcomes(files, place, attachment, names);
  const error = files.rmdir(path);
  return isAbsent(error) || isNotEmptyError(error) ? undefined : error;
}

/** True for the file name of a link that records an ADD's outcome. */
export function isOutcomeLink(name: string): boolean {
  return name.endsWith(outcomeLinkSuffix) && isClaimId(name.slice(0, -outcomeLinkSuffix.length));
}
