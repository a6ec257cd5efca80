/** Asks a peer for what this node lacks of the set. */
import type { MemberId } from '../../crypto/types.ts';
import { meet } from '../members/index.ts';
import { send, sliceOf, type Turn } from '../state/index.ts';

/** The same peer is asked for a diff at most this often. */
const diffPauseMs = 500;

/** Asks a peer for what this node lacks. Not twice within a pause, unless something waits for the answer. True when it was asked. */
export function askForDiff(turn: Turn, to: MemberId, isUrgent = false): boolean {
  const { env, state } = turn;
  meet(turn, to);
  if (state.peers.get(to)?.connected !== true) return false;
  const { diffsAskedAtMs } = sliceOf(state, 'replication');
  const askedAtMs = diffsAskedAtMs.get(to) ?? Number.NEGATIVE_INFINITY;
  if (!isUrgent && env.nowMs - askedAtMs < diffPauseMs) return false;
  diffsAskedAtMs.set(to, env.nowMs);
  sendVector(turn, to, true);
  return true;
}

/** Tells what this node has, and asks for what the other one has more. */
export function sendVector(turn: Turn, to: MemberId, reply: boolean): void {
  const { replica } = turn.env;
  noteShared(turn, to);
  send(turn, to, { type: 'syncVector', hash: replica.mark(), vector: replica.vector(), reply });
}

/** If a peer says now that it lacks nothing by its vector, it has all places that this node's own log has at this moment. */
export function noteShared({ state, env }: Turn, peer: MemberId): void {
  sliceOf(state, 'replication').shared.set(peer, env.replica.ownPlaces);
}

/** Drops what was noted of those that are no peers any more. */
export function dropPastDiffs({ state }: Turn): void {
  const { diffsAskedAtMs, shared } = sliceOf(state, 'replication');
  for (const notes of [diffsAskedAtMs, shared]) {
    for (const member of notes.keys()) if (!state.peers.has(member)) notes.delete(member);
  }
}
