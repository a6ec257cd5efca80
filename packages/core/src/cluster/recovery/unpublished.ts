/**
 * Handles records that a register has decided, and that the replicated set may still lack. A node that reads the
 * register publishes them before it drops them from the register, so a crash between the write and the publication
 * loses none.
 */

import { recordId } from '../../entries/idsAndSignatures.ts';
import type { SignedEntry } from '../../entries/types.ts';
import type { Change, Estate } from '../../estate/index.ts';
import { isInReplica } from '../replication/index.ts';
import { estateOf, type Turn } from '../state/index.ts';
import { isChangePending, isEntryPending, queueIntent } from '../writes/index.ts';

/** Publishes the unpublished records of this node's own register. Called in every step. */
export function publishOwnRecords(turn: Turn): void {
  const estate = estateOf(turn.state);
  if (estate.unpublished === undefined || turn.state.quarantined) return;
  const change = publishUnpublishedRecords(turn, estate);
  if (change === undefined) return;
  if (!isChangePending(turn.state, 'published')) queueIntent(turn, { kind: 'change', change });
}

/**
 * Publishes the estate's `unpublished` records that the replicated set lacks. Once the set has them all, returns the
 * change that drops them from the register.
 */
export function publishUnpublishedRecords(
  turn: Turn,
  { unpublished = [] }: Estate,
): Change | undefined {
  const { state } = turn;
  if (unpublished.length === 0) return undefined;
  const missing: readonly SignedEntry[] = unpublished.filter(
    (record) => !isInReplica(turn, record),
  );
  if (missing.length === 0) {
    return { kind: 'published', records: unpublished.map(({ body }) => recordId(body)) };
  }
  const isPending = isEntryPending(state, (each) => missing.includes(each));
  if (!isPending) queueIntent(turn, { kind: 'publish', entries: missing });
  return undefined;
}
