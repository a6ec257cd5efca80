/**
 * A container's display name, if its runtime passes one. The link is named like the outcome of an ADD (see
 * `addOutcome.ts`), so that even a version without display names removes it with the attachment.
 */

import type { Files } from '../types.ts';
import { namesIn } from './access.ts';
import { type AddOutcome, isOutcomeLink, outcomePath } from './addOutcome.ts';
import { type Attachment, attachmentPath, durableNetwork, ownerText } from './attachment.ts';
import type { RunPlace } from './paths.ts';

/**
 * This suffix and an ADD's id name the link that stores a container's display name. No claim id has the suffix, because
 * no ADD makes that many claims.
 */
const podNameSuffix = 'ffff';
const outcomes: ReadonlySet<string> = new Set<AddOutcome>(['answered', 'undone']);

/** Stores the display name. If that fails, lists show the container's id. */
export function storePodName(
  files: Files,
  place: RunPlace,
  attachment: Attachment,
  addId: string,
  pod: string,
): void {
  files.symlink(pod, outcomePath(place, attachment, `${addId}${podNameSuffix}`));
}

/** The link that lists a container's DNS aliases is named like the outcome of an ADD with this made-up id. */
const aliasesAddId = 'a'.repeat(16);

/** Stores a container's network aliases, which must contain no spaces. If that fails, only its name resolves. */
export function storeAliases(
  files: Files,
  place: RunPlace,
  attachment: Attachment,
  aliases: readonly string[],
): void {
  files.symlink(aliases.join(' '), outcomePath(place, attachment, aliasesAddId));
}

/** Reads the network aliases that the runtime passed for an attachment. */
export function aliasesOf(
  files: Files,
  place: RunPlace,
  attachment: Attachment,
): readonly string[] {
  const read = files.readlink(outcomePath(place, attachment, aliasesAddId));
  return typeof read === 'string' ? [] : read.target.split(' ');
}

/** An attachment for messages: `lab/web-1 (pods/8f1c:eth0)` where its container has a name. */
export function calledText(attachment: Attachment, pod: string | undefined): string {
  const text = ownerText(attachment);
  if (pod === undefined) return text;
  return `${pod} (${attachment.network === durableNetwork ? 'a durable name' : text})`;
}

/** The display name of an attachment's container, if its runtime passed one. */
export function podOf(files: Files, place: RunPlace, attachment: Attachment): string | undefined {
  const path = attachmentPath(place, attachment);
  for (const name of namesIn(files, path)) {
    if (!isOutcomeLink(name) || !name.includes(`${podNameSuffix}.`)) continue;
    const read = files.readlink(`${path}/${name}`);
    // Skip a link whose target is an ADD's outcome, such as `answered`. Links to display names are recognized by the
    // suffix `ffff`, but one ADD id in 65536 has that suffix too.
    if (typeof read !== 'string' && !outcomes.has(read.target)) return read.target;
  }
  return undefined;
}
