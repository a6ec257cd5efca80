/** What background tasks contribute to the status. Each field has one task that writes it. */

import type { Alarm, Waiting } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import {
  type Condition,
  type WaitingArguments,
  waiting,
} from '@hedgerow/core/internal/diagnostics';
import type { Log } from '../../contract/log.ts';
import type { PeerStatus } from '../../contract/status.ts';

/** The latest result of each task. */
export interface TaskReports {
  /** Conflicts between the pools and this host. */
  hostWarnings: readonly Condition[];
  /** The alarms for containers that have the address of a member's host. */
  duplicates: readonly Alarm[];
  /** The alarms for addresses that are allocated here and on another node. */
  allocatedTwice?: readonly Alarm[];
  /** The warnings about removed hosts whose containers still have addresses. */
  forgottenHosts?: readonly Condition[];
  registerWrites: number;
  /** Returns the live members that the latest token or the roster names, and that this node does not know. */
  unknownMembers?: () => readonly MemberId[];
  /** The alarm for votes that this node cannot store, while it stands. */
  failedVotes?: readonly Alarm[];
  /** The warning about a copied state directory, if there is one. */
  copyWarnings?: readonly Condition[];
  /** Why `forgetAfterMs` has no effect at present. */
  forgetPaused?: Condition | undefined;
  /** Returns the time until `forgetAfterMs` lets this node forget the peer, or undefined if no countdown is running. */
  forgetInMs?: (peer: PeerStatus) => number | undefined;
  /** With `forgetAfterMs`: how long this node may allocate if it gets no further quorum. Undefined if there is no limit. */
  allocationLeftMs?: () => number | undefined;
}

/** The reports before any task has run. */
export function emptyReports(): TaskReports {
  return { hostWarnings: [], duplicates: [], registerWrites: 0 };
}

/**
 * Records why a safety check could not run. An undefined `detail` means that the check ran, and clears the failure.
 * `status` shows the failure while it lasts, and the agent logs its beginning and its end.
 */
export function recordCheckFailure(
  { failedChecks, log }: { readonly failedChecks: Map<string, Waiting>; readonly log: Log },
  check: keyof WaitingArguments['blind'],
  detail: string | undefined,
): void {
  if (detail === undefined) {
    if (failedChecks.delete(check)) log.info({ check }, 'the safety check runs again');
    return;
  }
  const entry = waiting('blind', check, { detail });
  if (!failedChecks.has(check)) log.warn({ check }, entry.message);
  failedChecks.set(check, entry);
}
