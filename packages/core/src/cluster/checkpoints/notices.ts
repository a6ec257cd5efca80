/**
 * Peers tell each other which checkpoint they have, and compare their replicated sets only if it is the same.
 *
 * A `hello` from a peer with another checkpoint generation cannot confirm this node's start, because that peer may have
 * dropped the evidence of a rollback.
 */

import type { MemberId } from '../../crypto/index.ts';
import { verifyEntry } from '../../entries/index.ts';
import { provesAdmission } from '../../membership/index.ts';
import { isRetired } from '../../replica/checkpoints.ts';
import type { Message } from '../contract/index.ts';
import { requireConfirmation } from '../register/index.ts';
import { sendMissingEntries } from '../replication/index.ts';
import { carriesCheckpointId, type NodeState, send, type Turn } from '../state/index.ts';
import { isForgottenPeerAhead, offerEntries, withholdsCheckpoint } from './forgotten.ts';
import { checkpointState } from './state.ts';

type CheckpointNotice = Extract<Message, { type: 'checkpoint' }>;

/**
 * How long this node waits before it downloads a peer's checkpoint, in milliseconds. The votes may arrive by gossip
 * meanwhile, which makes the download unnecessary.
 */
const downloadDelayMs = 2_000;

/**
 * True if this node may tell the peer about its checkpoint. That includes retired members, which learn from the
 * checkpoint that their membership has ended.
 */
export function maySendNotice({ env }: Turn, peer: MemberId): boolean {
  const { admissions } = env.replica;
  return (
    admissions.isAdmitted(peer) || (isRetired(env.replica, peer) && !admissions.isRevoked(peer))
  );
}

/** True if the peer is connected, whether or not this node knows it as a member. */
export function isConnected({ peers, nonMembers }: NodeState, peer: MemberId): boolean {
  return peers.get(peer)?.connected === true || nonMembers.has(peer);
}

/**
 * Records the checkpoint id in a `hello` or an anti-entropy message. Returns true if the sender's checkpoint differs
 * from this node's, in which case the caller must drop the message.
 */
export function hasOtherCheckpoint(turn: Turn, from: MemberId, message: Message): boolean {
  if (!carriesCheckpointId(message)) return false;
  const [id, ownId] = [message.checkpoint ?? '', turn.env.replica.checkpoint?.id ?? ''];
  // A peer can lose the checkpoint that it reported. Its outdated report would keep this node from voting.
  const hasReported = turn.state.checkpoints?.reports.has(from) === true;
  if (id === '' && ownId === '' && !hasReported) return false;
  if (!maySendNotice(turn, from)) return id !== ownId;
  const { reports } = checkpointState(turn);
  const lastReport = reports.get(from);
  if (lastReport?.id !== id) reports.set(from, { id, askAtMs: lastReport?.askAtMs ?? 0 });
  if (message.type === 'syncVector' && isForgottenPeerAhead(turn, from))
    sendMissingEntries(turn, from, message.vector);
  else if (id !== ownId) sendNotice(turn, from);
  return id !== ownId;
}

/**
 * Handles a peer's notice of which checkpoint it has. The notice includes a proof of membership, because the peer may
 * have joined after this node's last checkpoint.
 */
export function onCheckpointNotice(turn: Turn, from: MemberId, notice: CheckpointNotice): void {
  const { replica, nowMs } = turn.env;
  const { generation, id } = notice;
  const ownGeneration = replica.checkpoint?.generation ?? 0;
  const isSame = id === replica.checkpoint?.id;
  // A retired node sends no notices of its own, so it replies to confirm that it has the checkpoint. Otherwise peers
  // would notify it at every heartbeat.
  const shouldConfirmAsRetired =
    isSame && isRetired(replica, turn.state.member) && !isRetired(replica, from);
  if (shouldConfirmAsRetired || (generation < ownGeneration && maySendNotice(turn, from)))
    sendNotice(turn, from);
  if (isSame && isRetired(replica, from))
    checkpointState(turn).reports.set(from, { id, askAtMs: 0 });
  if (!replica.admissions.isAdmitted(from) && !provesMembership(turn, from, notice)) return;
  const slice = checkpointState(turn);
  const lastReport = slice.reports.get(from);
  const isProposed = replica.proposals.all().some((each) => each.id === id) === true;
  const earliestMs = isProposed
    ? nowMs + Math.min(downloadDelayMs, turn.state.tuning.heartbeatMs)
    : nowMs;
  const isRepeated = lastReport?.id === id && lastReport.generation !== undefined;
  const askAtMs = isRepeated ? lastReport.askAtMs : Math.max(lastReport?.askAtMs ?? 0, earliestMs);
  slice.reports.set(from, { id, generation, askAtMs });
  slice.lookAtMs = 0;
  if (isForgottenPeerAhead(turn, from)) return offerEntries(turn, from, id);
  if (generation > ownGeneration) requireConfirmation(turn);
}

function provesMembership(
  { state, env }: Turn,
  from: MemberId,
  { proof }: CheckpointNotice,
): boolean {
  const { admissions } = env.replica;
  if (admissions.isRevoked(from) || isRetired(env.replica, from)) return false;
  const isSigned = proof.every(
    (entry) => entry.body.network === state.network && verifyEntry(entry, env.verify),
  );
  return isSigned && provesAdmission(admissions.roots, from, proof);
}

function sendNotice(turn: Turn, peer: MemberId): void {
  if (withholdsCheckpoint(turn, peer)) return;
  const { checkpoint, admissions } = turn.env.replica;
  const { generation = 0, id = '' } = checkpoint ?? {};
  const proof = admissions.proofOf(turn.state.member) ?? [];
  send(turn, peer, { type: 'checkpoint', generation, id, proof });
}

/**
 * Announces this node's checkpoint to each connected peer that is not known to have it. Also discards what disconnected
 * peers reported about their checkpoints.
 */
export function announceCheckpoint(turn: Turn): void {
  const { state, env } = turn;
  const { reports } = checkpointState(turn);
  for (const peer of reports.keys()) if (!isConnected(state, peer)) reports.delete(peer);
  const id = env.replica.checkpoint?.id;
  if (id === undefined || isRetired(env.replica, state.member)) return;
  for (const peer of [...state.peers.keys(), ...state.nonMembers]) {
    if (isForgottenPeerAhead(turn, peer)) continue;
    const needsNotice = isConnected(state, peer) && reports.get(peer)?.id !== id;
    if (needsNotice && maySendNotice(turn, peer)) sendNotice(turn, peer);
  }
}
