/**
 * CNI GC: undoes the claims of one network's attachments that the runtime does not list. Claims younger than a minute
 * stay, because their ADD may have run after the runtime made its list.
 */

import { removeAttachment } from '../layout/addOutcome.ts';
import { type Attachment, attachmentPath, recordPath } from '../layout/attachment.ts';
import { isAbsent } from '../layout/entry.ts';
import { listAttachments } from '../layout/list.ts';
import type { RunPlace } from '../layout/paths.ts';
import type { FileError, FileErrorCode, Files } from '../types.ts';
import { type Swept, sweep } from './sweep.ts';
import { undoClaim } from './undo.ts';

/** A claim must be older than this to be undone. Milliseconds. */
export const collectAfterMs = 60_000;

/** The result of a CNI garbage collection (GC). */
export interface Collected {
  /** The number of claims that were undone. */
  readonly freed: number;
  /** The number of unlisted claims that were kept because they are too recent. */
  readonly young: number;
  /** Claims that could not be undone. A failure does not stop the GC. */
  readonly failed: readonly { readonly attachment: Attachment; readonly error: FileErrorCode }[];
  readonly swept: Swept;
}

/**
 * Undoes the claims of attachments that are not valid, then sweeps the network. `wallMs`: wall clock. `isAlive`: true
 * if a network namespace exists at this path. Its addresses may be in use, so they stay even if unlisted.
 */
export function collectGarbage(
  files: Files,
  place: RunPlace,
  network: string,
  isValid: (attachment: Attachment) => boolean,
  wallMs: number,
  isAlive: (netns: string) => boolean = () => false,
): Collected | FileErrorCode {
  const listed = listAttachments(files, place, network);
  if (typeof listed === 'string') return listed;
  const failed: { attachment: Attachment; error: FileErrorCode }[] = [];
  let freed = 0;
  let recentClaims = 0;
  for (const { attachment, changedMs, claims } of listed) {
    if (isValid(attachment) || claims.some(({ record }) => isAlive(record?.netns ?? ''))) continue;
    for (const { claim } of claims) {
      const error = collectClaim(files, place, { attachment, claim, changedMs, wallMs });
      if (error === 'young') recentClaims++;
      else if (error === undefined) freed++;
      else failed.push({ attachment, error });
    }
    removeAttachment(files, place, attachment);
  }
  return { freed, young: recentClaims, failed, swept: sweep(files, place, { network, wallMs }) };
}

interface GcCandidate {
  readonly attachment: Attachment;
  readonly claim: string;
  /** The modification time of the attachment's directory. */
  readonly changedMs: number;
  readonly wallMs: number;
}

/**
 * Undoes a claim that is old enough. Its age counts from the earlier mtime of the record and its directory; neither
 * precedes the claim. A time in the future means that the clock was set back and the age is unknown, so touching the
 * directory restarts the minute.
 */
function collectClaim(
  files: Files,
  place: RunPlace,
  { attachment, claim, changedMs, wallMs }: GcCandidate,
): FileError | 'young' {
  const record = files.lstat(recordPath(place, attachment, claim));
  // If the claim has no record, leave its temporary directory to the sweep, which removes it at any age.
  if (typeof record === 'string') return isAbsent(record) ? 'young' : record;
  const sinceMs = Math.min(record.mtimeMs, changedMs);
  if (sinceMs > wallMs) files.touch(attachmentPath(place, attachment));
  if (wallMs - sinceMs <= collectAfterMs) return 'young';
  return undoClaim(files, place, attachment, claim);
}
