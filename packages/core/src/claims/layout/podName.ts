/**
 * What people call a container, where its runtime tells: a link beside the endings of its ADDs, so that whoever removes
 * those removes it too, also a version that knows nothing of names. For lists alone: nothing is decided by it.
 */

import type { Files } from '../types.ts';
import { namesIn } from './access.ts';
import { type Attachment, attachmentPath, ownerText } from './attachment.ts';
import { type Ending, endingPath, isEnding } from './ending.ts';
import type { RunPlace } from './paths.ts';

/** Follows the id of an ADD. None has so many claims. */
const mark = 'ffff';
const endings: ReadonlySet<string> = new Set<Ending>(['answered', 'undone']);

/** Writes the name down. Without room for it the list shows the container's id. */
export function namePod(
  files: Files,
  place: RunPlace,
  attachment: Attachment,
  add: string,
  pod: string,
): void {
  files.symlink(pod, endingPath(place, attachment, `${add}${mark}`));
}

/** An attachment for messages: `lab/web-1 (pods/8f1c:eth0)` where its container has a name. */
export function calledText(attachment: Attachment, pod: string | undefined): string {
  const text = ownerText(attachment);
  return pod === undefined ? text : `${pod} (${text})`;
}

/** The name of an attachment's container, if its runtime told one. */
export function podOf(files: Files, place: RunPlace, attachment: Attachment): string | undefined {
  const path = attachmentPath(place, attachment);
  for (const name of namesIn(files, path)) {
    if (!isEnding(name) || !name.includes(`${mark}.`)) continue;
    const read = files.readlink(`${path}/${name}`);
    // One id of an ADD in 65536 looks like this too.
    if (typeof read !== 'string' && !endings.has(read.target)) return read.target;
  }
  return undefined;
}
