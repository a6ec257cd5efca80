/** The table of peers: which are connected, and the last contact with each. */

import type { MemberId } from '../../crypto/types.ts';
import { isRetired } from '../../replica/checkpoints.ts';
import {
  clearDial,
  dialExpiryHeartbeats,
  type NodeState,
  sliceOf,
  type Turn,
} from '../state/index.ts';
import { type NodeWithClock, redialMs } from './reachability.ts';

/** Adds a member to the table of peers, if it is not there yet. */
export function ensurePeer(turn: Turn, member: MemberId): void {
  peerOf(turn, member);
}

/** Records that a message from this member has just arrived. */
export function recordContact(turn: Turn, member: MemberId): void {
  peerOf(turn, member).lastHeardMs = turn.env.nowMs;
}

/** Records which start of a member has sent a `hello`. */
export function recordPeerStart(turn: Turn, member: MemberId, bootNonce: string): void {
  peerOf(turn, member).bootNonce = bootNonce;
}

/** Records a connected peer that this node does not know as a member. */
export function recordNonMember({ state, env }: Turn, member: MemberId): void {
  const { nonMembers, refusedDialsAtMs } = sliceOf(state, 'members');
  nonMembers.add(member);
  // Remember contact with a revoked or retired member, because its containers may still use blocks in hold-down.
  const isRemoved = env.replica.admissions.isRevoked(member) || isRetired(env.replica, member);
  if (isRemoved) refusedDialsAtMs.set(member, env.nowMs);
}

/** Members that are connected. */
export function connectedPeers({ state }: Pick<Turn, 'state'>): readonly MemberId[] {
  return [...state.peers].flatMap(([member, peer]) => (peer.connected ? [member] : []));
}

/** When the oldest current connection to a member opened. Undefined if none is connected. */
export function connectedSinceMs({ peers }: Pick<NodeState, 'peers'>): number | undefined {
  let sinceMs: number | undefined;
  for (const { connected, connectedAtMs } of peers.values())
    if (connected) sinceMs = Math.min(sinceMs ?? Number.POSITIVE_INFINITY, connectedAtMs ?? 0);
  return sinceMs;
}

/** Revoked or retired members that are connected or recently tried to connect, which shows that they are running. */
export function turnedAway({ state, env }: NodeWithClock): readonly MemberId[] {
  const isRunning = ([member, atMs]: readonly [MemberId, number]): boolean =>
    state.nonMembers.has(member) || env.nowMs - atMs <= 4 * redialMs;
  return [...state.refusedDialsAtMs].filter(isRunning).map(([member]) => member);
}

/** Records in the table of peers that a member has connected. */
export function markConnected(turn: Turn, member: MemberId, roundTripMs?: number): void {
  sliceOf(turn.state, 'members').nonMembers.delete(member);
  const peer = peerOf(turn, member);
  peer.connected = true;
  if (peer.standsDown) peer.standsDown = false;
  peer.connectedAtMs = turn.env.nowMs;
  peer.metAtMs ??= turn.env.nowMs;
  if (roundTripMs !== undefined) peer.roundTripMs = roundTripMs;
  clearDial(turn, member);
  recordContact(turn, member);
}

/** Records that the last connection to a member has ended. `isSilent` means that it timed out instead of closing. */
export function markDisconnected(turn: Turn, member: MemberId, isSilent = false): void {
  const { nonMembers, peers } = sliceOf(turn.state, 'members');
  nonMembers.delete(member);
  // A non-member has no entry in the table of peers.
  const peer = peers.get(member);
  if (peer === undefined) return;
  if (peer.connected) peer.lostAtMs = turn.env.nowMs;
  peer.connected = false;
  peer.isSilent = isSilent;
  noteAwaitsOperator(turn, member, false);
}

/** Records whether a member withholds its votes until an operator confirms its state directory. */
export function noteAwaitsOperator(
  { state }: Turn,
  member: MemberId,
  isAwaitingOperator: boolean,
): void {
  const peer = sliceOf(state, 'members').peers.get(member);
  if (peer !== undefined && (isAwaitingOperator || peer.awaitsOperator))
    peer.awaitsOperator = isAwaitingOperator;
}

/** Records that a member's first start was refused. That holds until it connects again. */
export function markStandingDown(turn: Turn, member: MemberId): void {
  peerOf(turn, member).standsDown = true;
}

/** Records that a member is leaving, which is irreversible. */
export function markLeaving(turn: Turn, member: MemberId): void {
  peerOf(turn, member).isLeaving = true;
}

/**
 * A member's entry in the table of peers, created on first use. The table keeps the order of first contact, in which
 * polls go through it.
 */
function peerOf({ state }: Turn, member: MemberId) {
  const { peers } = sliceOf(state, 'members');
  let peer = peers.get(member);
  if (peer === undefined) {
    peer = {
      connected: false,
      connectedAtMs: undefined,
      lastHeardMs: undefined,
      isLeaving: false,
    };
    peers.set(member, peer);
  }
  return peer;
}

/**
 * Drops peers with which there was no contact for the reclaim delay; no decision needs the length of a longer silence.
 * A node of a large cluster meets a dozen new neighbours an hour. Without this, after some weeks it would iterate over
 * all members for each incoming entry.
 */
export function pruneStalePeers(turn: Turn): void {
  const { state, env } = turn;
  const { reclaimMs, heartbeatMs } = state.tuning;
  const sinceMs = env.nowMs - Math.max(reclaimMs, dialExpiryHeartbeats * heartbeatMs);
  for (const [member, { lastMs }] of state.pendingDials) {
    if (lastMs < sinceMs) clearDial(turn, member);
  }
  const runningRemovedMembers = new Set(turnedAway(turn));
  for (const member of state.refusedDialsAtMs.keys())
    if (isRetired(env.replica, member) && !runningRemovedMembers.has(member))
      sliceOf(state, 'members').refusedDialsAtMs.delete(member);
  if (state.peers.size <= state.tuning.meshUpTo) return;
  for (const [member, { connected: isUp, lastHeardMs, lostAtMs }] of state.peers) {
    if (isUp || Math.max(lastHeardMs ?? 0, lostAtMs ?? 0) >= sinceMs) continue;
    const isWanted = state.stayConnectedTo?.has(member) ?? !env.replica.registers.isGone(member);
    if (isWanted || state.keptEpochs.has(member) || state.pendingDials.has(member)) continue;
    sliceOf(state, 'members').peers.delete(member);
  }
}
