/** Finds the containers that still use an ended member's addresses. While there are any, no new member may replace it. */

import { ok, type Result, refuse } from '@hedgerow/core';
import {
  type Attachment,
  defaultRunDir,
  durableNetwork,
  listAttachments,
  ownerText,
  podOf,
  runPlace,
} from '@hedgerow/core/internal/claims';
import type { MembershipEnd } from '../member/runtime/memberEnd.ts';
import { readStoredMember, type StoredMember } from '../member/setup/storedMember.ts';
import { damagedState } from '../member/store/index.ts';
import { formatList } from '../support/text.ts';
import { machineNamespaces, namespaceState } from './leaks/index.ts';
import { nodeFiles, readBootId } from './rundir/index.ts';

/** How a member ended. A `damaged` member has an unusable database, although the cluster may still count it. */
type EndReason = MembershipEnd | 'damaged';

/** What `findStoredMember` needs. */
interface MemberLookupOptions extends RunDirOptions {
  /** The absolute path of the state directory. */
  readonly stateDir: string;
  /** A member is replaced only if it ended in one of these ways. */
  readonly replaceableEnds: readonly EndReason[];
}

/** A refusal names at most this many containers. */
const maxNamedContainers = 8;

/**
 * Returns the member that the state directory belongs to. Returns undefined if there is none, or if `joinAsNewMember` may
 * replace that member. Codes: those of `openState`, and `in-use` if containers still have addresses of a member that
 * could otherwise be replaced.
 */
export function findStoredMember(options: MemberLookupOptions): Result<StoredMember | undefined> {
  const { stateDir, replaceableEnds } = options;
  const stored = readStoredMember(stateDir);
  if (!stored.ok) {
    const isDamaged = replaceableEnds.includes('damaged') && damagedState(stateDir) !== undefined;
    return isDamaged ? checkNotInUse(options, 'damaged') : stored;
  }
  const end = stored.value?.end;
  return end && replaceableEnds.includes(end) ? checkNotInUse(options, end) : stored;
}

function checkNotInUse(options: MemberLookupOptions, end: EndReason): Result<undefined> {
  const liveContainers = liveContainerNames(options);
  return liveContainers.length > 0
    ? refuse('in-use', inUseText(end, liveContainers))
    : ok(undefined);
}

function inUseText(end: EndReason, liveContainers: readonly string[]): string {
  const what = end === 'left' ? 'has left its cluster' : 'was forgotten by its cluster';
  const why =
    end === 'damaged'
      ? "This host's database is damaged, and its containers still use addresses that a new member would not own"
      : `This host ${what}, and its containers still use addresses that other hosts now own`;
  return `${why}: ${formatList(liveContainers, maxNamedContainers)}. Stop them, then repeat this command. Nothing was changed.`;
}

/** Where the run directory is. */
interface RunDirOptions {
  /** Absolute path. Default `/run/hedgerow`. */
  readonly runDir?: string;
  /** Boot id of the machine; for tests. */
  readonly bootId?: string;
}

/**
 * The containers of this boot that have addresses and may still run, by pod name if known. Needs no agent. A container
 * whose network namespace is gone has ended, even without a DEL.
 */
export function liveContainerNames(options: RunDirOptions): readonly string[] {
  return liveHolders(options).map(({ name }) => name);
}

/** Like `liveContainerNames`, with the attachments. An unreadable run directory gives one holder without an attachment. */
export function liveHolders({
  runDir = defaultRunDir,
  bootId = readBootId(),
}: RunDirOptions): readonly { readonly name: string; readonly attachment?: Attachment }[] {
  const place = runPlace(runDir, bootId);
  if (place === undefined) return [];
  const found = listAttachments(nodeFiles, place);
  // No agent has run on this boot.
  if (found === 'ENOENT' || found === 'ENOTDIR') return [];
  if (typeof found === 'string')
    return [{ name: `unknown containers (cannot read ${place.boot}: ${found})` }];
  return found.flatMap(({ attachment, claims }) => {
    // Durable allocations do not count as running containers. They stay with their member until it is forgotten.
    if (attachment.network === durableNetwork) return [];
    const mayBeRunning = claims.some(
      ({ record }) =>
        record !== undefined && namespaceState(machineNamespaces, record.netns) !== 'gone',
    );
    if (!mayBeRunning) return [];
    return { name: podOf(nodeFiles, place, attachment) ?? ownerText(attachment), attachment };
  });
}
