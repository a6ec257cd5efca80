/**
 * The outbox holds this node's unacknowledged grants. Each is sent once it is stored, and resent until the recipient
 * acknowledges it.
 */

import type { MemberId } from '../../crypto/types.ts';
import { durableFieldsOf } from '../../estate/durableTransfer.ts';
import { earmarkOf } from '../../estate/earmarks.ts';
import { type Change, type OutboxEntry, stamp } from '../../estate/index.ts';
import { sendGrantCooldowns } from '../blocks/index.ts';
import type { Message } from '../contract/index.ts';
import { markLeaving, stretchInCrowd } from '../members/index.ts';
import {
  isCompleteRecord,
  isPublished,
  isValidlySignedRecord,
  receiveUpdate,
} from '../replication/index.ts';
import {
  estateOf,
  isLargeCluster,
  type NodeState,
  type ProofOfPersist,
  send,
  type Turn,
} from '../state/index.ts';
import { isAcknowledgementPending, queueIntent } from '../writes/index.ts';
import { grantPartnerState } from './partners.ts';
import { trackOldestGrant } from './stalled.ts';

type Ack = Extract<Message, { type: 'ack' }>;

/** Sends a grant. The recipient must not learn of it before it is stored in this node's register. */
export function sendGrant(
  turn: Turn,
  _: ProofOfPersist,
  grant: Extract<Change, { kind: 'grant' }>,
): void {
  resetResendBackoff(turn, grant.to);
  trackOldestGrant(turn, grant.to);
  sendGrantCooldowns(turn, grant.to, grant.record.body);
  send(turn, grant.to, grantMessage(turn, grant));
}

function grantMessage({ state }: Turn, entry: OutboxEntry): Message {
  const { record, counter, generation } = entry;
  const message = {
    type: 'grant' as const,
    record,
    counter,
    ...stamp(generation),
    ...earmarkOf(entry),
    ...durableFieldsOf(entry),
    ...(entry.rest && { rest: entry.rest }),
  };
  return state.isLeaving ? { ...message, isLeaving: true } : message;
}

/**
 * Resends a member's unacknowledged grants above the counter `afterCounter`. For a reclaim it sends `collect` instead: the
 * member must fetch that from the guardians, who alone have the votes that prove it.
 */
export function resendGrantsTo(turn: Turn, to: MemberId, afterCounter: number): void {
  trackOldestGrant(turn, to);
  let isSent = false;
  for (const entry of estateOf(turn.state).outbox) {
    const { counter, record, to: recipient } = entry;
    if (recipient !== to || counter <= afterCounter) continue;
    if (record.body.kind === 'grant') {
      sendGrantCooldowns(turn, to, record.body);
      send(turn, to, grantMessage(turn, entry));
    } else if (!isSent) {
      send(turn, to, { type: 'collect', owner: turn.state.member });
      isSent = true;
    }
  }
}

/**
 * Handles a recipient's acknowledgement of all grants up to a counter. This node publishes their records, in case the
 * recipient dies before it does so, and then removes them from the outbox.
 */
export function onAck(turn: Turn, from: MemberId, message: Ack): void {
  const { state } = turn;
  const estate = estateOf(state);
  if (message.isLeaving === true) markLeaving(turn, from);
  if (message.counter > (estate.out[from] ?? 0)) return;
  if (message.update !== undefined) receiveUpdate(turn, from, message.update);
  const entries = estate.outbox.filter(
    (entry) => entry.to === from && entry.counter <= message.counter,
  );
  if (entries.length === 0) return;
  resetResendBackoff(turn, from);
  const unpublished = entries
    .map((entry) => entry.record)
    .filter((record) => !isPublished(turn, record));
  const publishable = unpublished.filter(
    (record) => isCompleteRecord(record) && isValidlySignedRecord(turn, record),
  );
  if (publishable.length > 0) queueIntent(turn, { kind: 'publish', entries: publishable });
  // Only the recipient of a reclaim has the votes that prove it. It publishes the record itself, and has the guardians
  // remove the outbox entry.
  if (!unpublished.every(isCompleteRecord))
    send(turn, from, { type: 'collect', owner: state.member });
  const { counter } = message;
  if (isAcknowledgementPending(state, from, counter)) return;
  const change = { kind: 'acknowledged' as const, to: from, counter };
  queueIntent(turn, { kind: 'change', change });
}

/** Resends all unacknowledged grants to a member that has reconnected, and resets the backoff. */
export function resendGrantsNow(turn: Turn, to: MemberId): void {
  resendGrantsTo(turn, to, 0);
  resetResendBackoff(turn, to);
}

/** Cuts a long pause before the next resend short, because the member is waiting for space. */
export function resendGrantsSoon(turn: Turn, to: MemberId): void {
  const partner = grantPartnerState(turn, to);
  partner.resendAtMs = Math.min(partner.resendAtMs, turn.env.nowMs + turn.state.tuning.resendMs);
}

/** Resets the resend backoff for a member that appears responsive. */
function resetResendBackoff(turn: Turn, to: MemberId): void {
  const partner = grantPartnerState(turn, to);
  partner.resendPauseMs = stretchInCrowd(turn.state, turn.state.tuning.resendMs);
  partner.resendAtMs = turn.env.nowMs + partner.resendPauseMs;
}

/** True if a message can reach the member: it is connected or, in a large cluster, is dialled on demand. */
export function mayResend(state: NodeState, to: MemberId): boolean {
  return isLargeCluster(state) || state.peers.get(to)?.connected === true;
}

/** Resends unacknowledged grants to each recipient whose backoff has elapsed, and doubles that backoff. */
export function resendOverdueGrants(turn: Turn): void {
  const { state, env } = turn;
  const recipients = new Set(estateOf(state).outbox.map((entry) => entry.to));
  for (const to of recipients) {
    const partner = grantPartnerState(turn, to);
    if (!mayResend(state, to) || env.nowMs < partner.resendAtMs) continue;
    resendGrantsTo(turn, to, 0);
    partner.resendAtMs = env.nowMs + partner.resendPauseMs;
    partner.resendPauseMs = Math.min(partner.resendPauseMs * 2, state.tuning.resendMaxMs);
  }
}
