/**
 * Syncs with one differing peer at a time. Example: a joining node connects to twenty members at once. Each would send
 * it the whole replicated set, but after the first there is little left to request.
 */

import type { MemberId } from '../../crypto/types.ts';
import { connectedSinceMs, ensurePeer, isReachable } from '../members/index.ts';
import { isLargeCluster, type NodeState, send, sliceOf, type Turn } from '../state/index.ts';

/**
 * A peer loses its turn to sync if it sends no further part within this time. A large cluster also pauses this long
 * between peers. Milliseconds.
 */
const diffPartTimeoutMs = 1_000;
/**
 * The longest time for which this node syncs with one peer while others wait. A Byzantine peer could otherwise trickle
 * parts forever. Milliseconds.
 */
const maxSyncPerPeerMs = 10_000;

/**
 * Requests missing entries from a peer whose replicated set has a different hash. If this node is syncing with another
 * peer, it queues this peer instead.
 */
export function syncIfDifferent(turn: Turn, peer: MemberId, hash: string): void {
  if (hash === turn.env.replica.mark()) return;
  if (maySyncWith(turn, peer)) startSync(turn, peer);
  else sliceOf(turn.state, 'replication').differing.set(peer, hash);
}

/**
 * A peer's sync request shows that it has entries that this node lacks. Requests them in turn, unless the peer is
 * already sending them.
 */
export function requestReverseSync(turn: Turn, peer: MemberId, hash: string): void {
  const { diffFrom } = turn.state;
  if (!maySyncWith(turn, peer))
    return void sliceOf(turn.state, 'replication').differing.set(peer, hash);
  const isSyncing = diffFrom?.peer === peer && !diffFrom.isWhole;
  if (isSyncing && turn.env.nowMs < diffFrom.untilMs) return;
  awaitDiffFrom(turn, peer);
  sendVector(turn, peer, false);
}

/**
 * Handles one part of a peer's answer to a sync request. `isLastPart` marks the last part. In a large cluster this node
 * then pauses before it syncs with the next peer. Gossip brings the entries that the next peer would send, and during a
 * mass join no two sets are ever equal.
 */
export function onDiffPart(turn: Turn, peer: MemberId, isLastPart: boolean): void {
  if (isLastPart) finishFirstSync(turn);
  if (turn.state.diffFrom?.peer !== peer) return;
  if (!isLastPart || isLargeCluster(turn.state)) return awaitDiffFrom(turn, peer, isLastPart);
  sliceOf(turn.state, 'replication').diffFrom = undefined;
  syncNextPeer(turn);
}

/** Ends a joining node's wait for its first sync: it acts on its replicated set from now on. */
export function finishFirstSync(turn: Turn): void {
  if (!turn.state.isNew) return;
  sliceOf(turn.state, 'replication').isNew = false;
  turn.emit(turn, { type: 'joined' });
}

/** How long a joining node waits for its first sync after it connects to a member. Milliseconds. */
const firstSyncTimeoutMs = 1_000;

/**
 * Until when a joining node waits for its first sync. Undefined once it has synced, or while no member is connected.
 * Before that it knows only its sponsor, so it would request half of the sponsor's space, as would every other joining
 * node.
 */
export function firstSyncDeadlineMs(state: NodeState): number | undefined {
  const connectedAtMs = state.isNew ? connectedSinceMs(state) : undefined;
  // Do not end the wait while a downloaded checkpoint is being verified or adopted.
  if (connectedAtMs !== undefined && state.checkpoints?.jobs.length)
    return Number.POSITIVE_INFINITY;
  // Extend the wait while parts of a large replicated set or checkpoint are still arriving.
  const nextPartDeadlineMs = Math.max(
    state.diffFrom?.untilMs ?? 0,
    state.checkpoints?.download?.untilMs ?? 0,
  );
  return connectedAtMs === undefined
    ? undefined
    : Math.max(connectedAtMs + firstSyncTimeoutMs, nextPartDeadlineMs);
}

/** Syncs with the next queued peer whose set still differs. */
export function syncNextPeer(turn: Turn): void {
  const { state, env } = turn;
  for (const [peer, hash] of state.differing) {
    if (!maySyncWith(turn, peer)) return;
    sliceOf(state, 'replication').differing.delete(peer);
    if (hash === env.replica.mark()) continue;
    if (isLargeCluster(state)) resendHash(turn, peer);
    else startSync(turn, peer);
  }
}

/**
 * Sends this node's hash instead of a request, because the peer's queued hash may be stale. The peer starts a sync if
 * the sets still differ.
 */
function resendHash(turn: Turn, peer: MemberId): void {
  if (!isReachable(turn.state, peer)) return;
  send(turn, peer, { type: 'syncHash', hash: turn.env.replica.mark() });
}

/** True if this node may sync with the peer now, because no other peer has the turn. */
function maySyncWith({ state, env }: Turn, peer: MemberId): boolean {
  const { diffFrom } = state;
  return diffFrom === undefined || diffFrom.peer === peer || env.nowMs >= diffFrom.untilMs;
}

function startSync(turn: Turn, peer: MemberId): void {
  if (requestDiff(turn, peer)) awaitDiffFrom(turn, peer);
}

function awaitDiffFrom({ state, env }: Turn, peer: MemberId, isWhole: boolean = false): void {
  const { diffFrom, differing } = state;
  const continuesSameSync =
    diffFrom?.peer === peer && (env.nowMs < diffFrom.untilMs || differing.size > 0);
  const sinceMs = continuesSameSync ? diffFrom.sinceMs : env.nowMs;
  const untilMs = Math.min(env.nowMs + diffPartTimeoutMs, sinceMs + maxSyncPerPeerMs);
  sliceOf(state, 'replication').diffFrom = { peer, sinceMs, untilMs, isWhole };
}

/** The same peer is asked for a diff at most this often. */
const minDiffIntervalMs = 500;

/**
 * Asks a peer for the entries that this node lacks, and returns true if it sent the request. Unless `isUrgent` is set,
 * it asks each peer at most once per `minDiffIntervalMs`.
 */
export function requestDiff(turn: Turn, to: MemberId, isUrgent = false): boolean {
  const { env, state } = turn;
  ensurePeer(turn, to);
  if (state.peers.get(to)?.connected !== true) return false;
  const { diffsAskedAtMs } = sliceOf(state, 'replication');
  const askedAtMs = diffsAskedAtMs.get(to) ?? Number.NEGATIVE_INFINITY;
  if (!isUrgent && env.nowMs - askedAtMs < minDiffIntervalMs) return false;
  diffsAskedAtMs.set(to, env.nowMs);
  sendVector(turn, to, true);
  return true;
}

/**
 * Requests the entries that precede a peer's direct update, however recently it asked that peer. If its set is the same as
 * at the last such request, the answer is on its way or was useless, and the usual limit applies.
 */
export function fetchGap(turn: Turn, from: MemberId): void {
  const { gapsAskedAtHash } = sliceOf(turn.state, 'replication');
  const hash = turn.env.replica.mark();
  if (requestDiff(turn, from, gapsAskedAtHash.get(from) !== hash)) gapsAskedAtHash.set(from, hash);
}

/** Sends this node's state vector, which requests the entries that the peer has beyond it. */
export function sendVector(turn: Turn, to: MemberId, reply: boolean): void {
  const { replica } = turn.env;
  recordLogLengthForPeer(turn, to);
  send(turn, to, { type: 'syncVector', hash: replica.mark(), vector: replica.vector(), reply });
}

/**
 * Records the current length of this node's own log. If the peer's vector then turns out to lack nothing, the peer has
 * all those positions.
 */
export function recordLogLengthForPeer({ state, env }: Turn, peer: MemberId): void {
  sliceOf(state, 'replication').comparedPlaces.set(peer, env.replica.ownPlaces);
}

/** Drops the sync state of members that are no longer peers. */
export function pruneSyncState({ state }: Turn): void {
  const { diffsAskedAtMs, gapsAskedAtHash, comparedPlaces } = sliceOf(state, 'replication');
  for (const byPeer of [diffsAskedAtMs, gapsAskedAtHash, comparedPlaces]) {
    for (const member of byPeer.keys()) if (!state.peers.has(member)) byPeer.delete(member);
  }
}
