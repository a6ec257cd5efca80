/** What background tasks contribute to the status. Each field has one task that writes it. */

import type { Result } from '@hedgerow/core';
import type { Alarm } from '@hedgerow/core/cluster';
import type { MemberId } from '@hedgerow/core/crypto';
import type { Condition } from '@hedgerow/core/internal/diagnostics';
import type { NameBinding } from '@hedgerow/core/internal/nameLog';
import type { PeerStatus } from '../../contract/status.ts';

/** The latest result of each task. */
export interface TaskReports {
  /** Conflicts between the pools and this host. */
  hostWarnings: readonly Condition[];
  /** The alarms for containers that have the address of a member's host. */
  duplicates: readonly Alarm[];
  /** The alarms for addresses that are allocated here and on another node. */
  allocatedTwice?: readonly Alarm[];
  registerWrites: number;
  /** Returns the live members that the latest token or the roster names, and that this node does not know. */
  unknownMembers?: () => readonly MemberId[];
  /** The names that this replica had as a former member, and that the cluster lacks. `dismiss` deletes them. */
  archived?: { readonly names: readonly NameBinding[]; dismiss(): Result<void> };
  /** The warnings that explain why some containers have no DNS name. */
  dnsWarnings?: readonly Condition[];
  /** Why this node cannot see whether the addresses that a migration holds are still in use. */
  migrationProblem?: string | undefined;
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
