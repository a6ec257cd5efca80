/**
 * Removes what killed processes left behind, and nothing that is in use. Any process may run it at any time. It
 * removes:
 * - entries without a record (a record is created first and removed last, and claim ids are never reused);
 * - empty address directories, and prepared directories without a record;
 * - attachments without claims;
 * - markers of expired cooldowns.
 *
 * A record without an entry stays, because its ADD may still be running. GC and DEL undo those.
 */

import type { Address } from '../../address/types.ts';
import { namesIn } from '../layout/access.ts';
import { removeAttachment } from '../layout/addOutcome.ts';
import {
  type Attachment,
  attachmentPath,
  durableNetwork,
  parseOwnerText,
  preparedClaimPath,
  recordPath,
} from '../layout/attachment.ts';
import { endCooldown, removeOrphanedOwnerLink, restLeft } from '../layout/cooldown.ts';
import { isAbsent, removeEmptyEntry, removeEntry } from '../layout/entry.ts';
import { listEntries, ownerOf } from '../layout/list.ts';
import {
  attachmentsPath,
  isClaimId,
  parseAddressName,
  poolFilePath,
  poolPath,
  poolsPath,
  type RunPlace,
} from '../layout/paths.ts';
import { maxPoolFileBytes, type OpenPool, parsePoolFile } from '../layout/poolFile.ts';
import { hasAllRecords } from '../layout/records.ts';
import type { Files } from '../types.ts';
import { keptLeft, sweepStickyLinks } from './stickyLinks.ts';
import { bindRunningContainers } from './stickyNames.ts';

/** Counts the files that a sweep removed. */
export interface Swept {
  /** The number of addresses that were released because they had no claim record. */
  readonly entries: number;
  /** The number of leftover directories removed: those of addresses, unfinished claims and attachments. */
  readonly leftovers: number;
}

/** What to sweep: one network (for GC), or all networks and the expired cooldowns (for the agent). */
export interface SweepOptions {
  readonly network?: string;
  /** Wall clock, milliseconds since the epoch. */
  readonly wallMs: number;
  /**
   * Reads the wall clock, and overrides `wallMs`. A caller that pauses during the sweep needs it, so that a cooldown
   * that began during a pause does not count as expired.
   */
  readonly readWallMs?: () => number;
}

/** Runs a whole sweep without pausing. */
export function sweep(files: Files, place: RunPlace, options: SweepOptions): Swept {
  const steps = sweepSteps(files, place, options);
  for (let step = steps.next(); ; step = steps.next()) if (step.done) return step.value;
}

/** `sweep` in small steps, so that the caller can do other work in between. */
export function* sweepSteps(
  files: Files,
  place: RunPlace,
  { network, wallMs, readWallMs = () => wallMs }: SweepOptions,
): Generator<void, Swept> {
  const blocks = yield* sweepEntries(files, place, network);
  const attachments = yield* sweepAttachments(files, place, network);
  if (network === undefined) yield* sweepCooldowns(files, place, readWallMs);
  return { entries: blocks.entries, leftovers: blocks.leftovers + attachments };
}

function* sweepEntries(
  files: Files,
  place: RunPlace,
  network: string | undefined,
): Generator<void, Swept> {
  let entries = 0;
  let leftovers = 0;
  for (const entry of listEntries(files, place)) {
    yield;
    const { pool, block, address, claim } = entry;
    if (claim === '') {
      if (removeEmptyEntry(files, place, pool, block, address) === undefined) leftovers++;
      continue;
    }
    const owner = ownerOf(files, place, entry);
    if (owner === undefined || (network !== undefined && owner.network !== network)) continue;
    if (owner.network === durableNetwork) continue;
    if (!isAbsent(files.lstat(recordPath(place, owner, claim)))) continue;
    if (!hasAllRecords(files, place, owner.network)) continue;
    if (removeEntry(files, place, { claim, pool, block, address }, owner) === undefined) entries++;
  }
  return { entries, leftovers };
}

function* sweepAttachments(
  files: Files,
  place: RunPlace,
  network: string | undefined,
): Generator<void, number> {
  const networks = network === undefined ? namesIn(files, attachmentsPath(place)) : [network];
  let removed = 0;
  for (const name of networks) {
    for (const one of namesIn(files, `${attachmentsPath(place)}/${name}`)) {
      yield;
      const attachment = parseOwnerText(`${name}/${one}`);
      if (attachment !== undefined) removed += sweepAttachment(files, place, attachment);
    }
  }
  return removed;
}

/**
 * Removes the temporary directories of claims without a record, and then the attachment if it is empty. Returns the
 * number removed.
 */
function sweepAttachment(files: Files, place: RunPlace, attachment: Attachment): number {
  const path = attachmentPath(place, attachment);
  let removed = 0;
  for (const name of namesIn(files, path)) {
    const claim = name.endsWith('.new') ? name.slice(0, -4) : '';
    if (!isClaimId(claim) || !isAbsent(files.lstat(recordPath(place, attachment, claim)))) continue;
    const prepared = preparedClaimPath(place, attachment, claim);
    files.unlink(`${prepared}/${claim}`);
    if (files.rmdir(prepared) === undefined) removed++;
  }
  removeAttachment(files, place, attachment);
  return files.lstat(path) === 'ENOENT' ? removed + 1 : removed;
}

function* sweepCooldowns(
  files: Files,
  place: RunPlace,
  wallMs: () => number,
): Generator<void, void> {
  for (const name of namesIn(files, poolsPath(place))) {
    const path = poolPath(place, name);
    const read = files.readText(poolFilePath(place, name), maxPoolFileBytes);
    const pool = typeof read === 'string' ? undefined : parsePoolFile(read.text);
    const markers = files.readdir(`${path}/resting`);
    if (pool?.ok !== true || typeof markers === 'string') continue;
    for (const marker of markers) {
      yield;
      const address = parseAddressName(marker);
      if (address === undefined) removeOrphanedOwnerLink(files, place, name, marker);
      else if (isMarkerExpired(files, place, pool.value, address, wallMs()))
        endCooldown(files, place, name, address);
    }
    yield* sweepStickyLinks(files, place, pool.value, wallMs());
    if (pool.value.stickyMs) yield* bindRunningContainers(files, place, pool.value);
  }
}

/** True if the cooldown marker can be removed. A sticky address still needs it, because it records the release time. */
function isMarkerExpired(
  files: Files,
  place: RunPlace,
  pool: OpenPool,
  address: Address,
  wallMs: number,
): boolean {
  return (
    restLeft(files, place, pool, address, wallMs) === 0 &&
    keptLeft(files, place, pool, address, wallMs) === 0
  );
}
