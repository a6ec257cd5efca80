// How a node spreads new entries: its own by gossip or directly, and those from a sync by notifying its other peers.
import type { Update } from '../../replica/types.ts';
import { connectedPeers, connectedSinceMs, currentMembers, isReachable } from '../members/index.ts';
import {
  estateOf,
  isLargeCluster,
  type NodeState,
  send,
  sliceOf,
  type Turn,
} from '../state/index.ts';

// A node gossips each entry together with those that it published while it had no peers, such as a new member's
// announcement. Otherwise no peer could accept the later entry without first requesting the start of the log.

/**
 * How long unsent entries wait after the first connection. A node usually publishes again soon, and can then gossip
 * them together. Milliseconds.
 */
const firstGossipDelayMs = 1_000;

/** Gossips a stored update, or keeps it until a member is connected. */
export function gossipUpdate(turn: Turn, update: Update): void {
  sliceOf(turn.state, 'replication').ungossiped = update;
  if (connectedSinceMs(turn.state) !== undefined) emitGossip(turn, update);
}

/** Gossips entries that were published while no member was connected, unless a later update has included them. */
export function gossipUnsentIfDue(turn: Turn): void {
  const { ungossiped } = turn.state;
  if (ungossiped !== undefined && turn.env.nowMs >= unsentGossipAtMs(turn.state))
    emitGossip(turn, ungossiped);
}

/** When `gossipUnsentIfDue` must gossip the unsent entries; infinite if there are none or no member is connected. */
export function unsentGossipAtMs(state: NodeState): number {
  const sinceMs = state.ungossiped === undefined ? undefined : connectedSinceMs(state);
  return sinceMs === undefined ? Number.POSITIVE_INFINITY : sinceMs + firstGossipDelayMs;
}

/**
 * Sends a peer's update over the streams that also carry its pin polls, so that nothing overtakes it. Gossip would hold
 * it back under load, and while a connection is new. Returns true if that has reached all members.
 */
function sendDirectly(turn: Turn, update: Update): boolean {
  const { state, env } = turn;
  const guardians = estateOf(state).guardians.members.map(({ member }) => member);
  const isLarge = isLargeCluster(state);
  const sent = env.replica.sent(update, state.gossipedPlaces);
  const message = { type: 'syncUpdate', update: sent, more: false } as const;
  for (const member of connectedPeers(turn))
    if (!isLarge || guardians.includes(member)) send(turn, member, message);
  // A node without guardians may have just joined, and not know all members.
  if (isLarge || guardians.length === 0) return false;
  return currentMembers(turn).every((member) => isReachable(state, member));
}

function emitGossip(turn: Turn, update: Update): void {
  const { state, env, effects } = turn;
  const isSent = state.offline?.chosen !== undefined && sendDirectly(turn, update);
  effects.push({ type: 'gossip', update, since: state.gossipedPlaces, ...(isSent && { isSent }) });
  const slice = sliceOf(state, 'replication');
  slice.gossipedPlaces = env.replica.ownPlaces;
  slice.ungossiped = undefined;
}

// Passes entries that arrived by sync on to this node's other peers. Example: after a partition, the halves of a large
// cluster have only a few connections. Gossip carries only new entries, so older ones would spread only by the periodic
// random syncs.
//
// After a quiet moment, this node sends its hash to all peers, and those that differ request the difference. It waits
// because during a mass join sets always differ by the updates in flight. The wait is bounded, and a pause follows,
// because a Byzantine member could feed single nodes entries that others lack.

/** The time without new entries that counts as quiet. Gossip reaches every member within it. Milliseconds. */
const gossipSettleMs = 1_000;
/**
 * After a sync brought new entries, this node waits at most this long for gossip to pause before it notifies its peers.
 * It is also the shortest time between two such notifications.
 */
const maxSyncNoticeDelayMs = 10_000;

/**
 * Schedules a notice to this node's peers after a sync has brought new entries, so that they can fetch them too.
 * Entries that arrive by gossip only postpone a notice that is already scheduled.
 */
export function scheduleSyncNotice({ state, env }: Turn, source: 'gossip' | 'comparing'): void {
  if (!isLargeCluster(state) || state.isNew) return;
  const { relayTimer } = state;
  const { nowMs } = env;
  if (relayTimer.atMs === undefined && source === 'gossip') return;
  const deadlineMs =
    relayTimer.atMs === undefined ? nowMs + maxSyncNoticeDelayMs : relayTimer.deadlineMs;
  const earliestMs = relayTimer.previousAtMs + maxSyncNoticeDelayMs;
  const atMs = Math.max(earliestMs, Math.min(nowMs + gossipSettleMs, deadlineMs));
  sliceOf(state, 'replication').relayTimer = { ...relayTimer, atMs, deadlineMs: deadlineMs };
}

/** Sends this node's hash to all connected peers, when the time that `scheduleSyncNotice` set has come. */
export function sendSyncNoticeIfDue(turn: Turn): void {
  const { state, env } = turn;
  const { atMs = Number.POSITIVE_INFINITY, deadlineMs } = state.relayTimer;
  if (env.nowMs < atMs) return;
  sliceOf(state, 'replication').relayTimer = {
    atMs: undefined,
    deadlineMs: deadlineMs,
    previousAtMs: env.nowMs,
  };
  const hash = env.replica.mark();
  for (const member of connectedPeers(turn)) send(turn, member, { type: 'syncHash', hash });
}
