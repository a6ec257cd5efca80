/**
 * Peers whose sets differ from this node's are asked one after the other. Example: a newcomer meets twenty members at once. Each of
 * them would send it the whole set; once the first one has, there is little left to ask the others for.
 */

import type { MemberId } from '../../crypto/types.ts';
import { inCompanySinceMs, isReachable, meet } from '../members/index.ts';
import { isLargeCluster, type NodeState, send, sliceOf, type Turn } from '../state/index.ts';

/** Who does not go on answering within this time is not waited for. In a large cluster the next one is asked no sooner. Milliseconds. */
const answerMs = 1_000;
/** For so long at most others wait for one that does go on: it may lie, and tell a little for ever. Milliseconds. */
const turnMs = 10_000;

/** A peer told the mark of its set: where that is another one it is asked for the difference, now or when its turn comes. */
export function compareWith(turn: Turn, peer: MemberId, hash: string): void {
  if (hash === turn.env.replica.mark()) return;
  if (isFree(turn, peer)) ask(turn, peer);
  else sliceOf(turn.state, 'replication').differing.set(peer, hash);
}

/** A peer lacks something, and has something that this node lacks. It is asked, unless it is answering already. */
export function compareBack(turn: Turn, peer: MemberId, hash: string): void {
  const { diffFrom } = turn.state;
  if (!isFree(turn, peer)) return void sliceOf(turn.state, 'replication').differing.set(peer, hash);
  const isAsked = diffFrom?.peer === peer && !diffFrom.isWhole;
  if (isAsked && turn.env.nowMs < diffFrom.untilMs) return;
  waitFor(turn, peer);
  sendVector(turn, peer, false);
}

/**
 * A peer has answered; `isWhole` says whether that was all. In a large cluster the next one waits for a moment: gossip brings what it
 * would send, and while many join no two sets are ever equal.
 */
export function answeredDiff(turn: Turn, peer: MemberId, isWhole: boolean): void {
  if (isWhole) endNew(turn);
  if (turn.state.diffFrom?.peer !== peer) return;
  if (!isWhole || isLargeCluster(turn.state)) return waitFor(turn, peer, isWhole);
  sliceOf(turn.state, 'replication').diffFrom = undefined;
  compareDue(turn);
}

/** This node goes by its set from now on. */
export function endNew(turn: Turn): void {
  if (!turn.state.isNew) return;
  sliceOf(turn.state, 'replication').isNew = false;
  turn.happens(turn, { type: 'joined' });
}

/** A newcomer waits so long for the set of somebody that it has met. Milliseconds. */
const firstLookMs = 1_000;

/**
 * Until when a newcomer waits before it goes by its set; undefined when it has one, or is alone. Example: it has just met the member that let it
 * in, and knows of no other. If it asked for space now that one would give half of what it has, and so to the next newcomer.
 */
export function firstLookEndsMs(state: NodeState): number | undefined {
  const metMs = state.isNew ? inCompanySinceMs(state) : undefined;
  // A large set comes in many parts.
  const partEndsMs = Math.max(
    state.diffFrom?.untilMs ?? 0,
    state.checkpoints?.download?.untilMs ?? 0,
  );
  return metMs === undefined ? undefined : Math.max(metMs + firstLookMs, partEndsMs);
}

/** Asks the next one, where its set still differs. */
export function compareDue(turn: Turn): void {
  const { state, env } = turn;
  for (const [peer, hash] of state.differing) {
    if (!isFree(turn, peer)) return;
    sliceOf(state, 'replication').differing.delete(peer);
    if (hash === env.replica.mark()) continue;
    if (isLargeCluster(state)) compareAgain(turn, peer);
    else ask(turn, peer);
  }
}

/** What a peer told a moment ago may be no more: it is told this node's hash, and asks where that is still another one. */
function compareAgain(turn: Turn, peer: MemberId): void {
  if (!isReachable(turn.state, peer)) return;
  send(turn, peer, { type: 'syncHash', hash: turn.env.replica.mark() });
}

/** True unless another peer is being asked. */
function isFree({ state, env }: Turn, peer: MemberId): boolean {
  const { diffFrom } = state;
  return diffFrom === undefined || diffFrom.peer === peer || env.nowMs >= diffFrom.untilMs;
}

function ask(turn: Turn, peer: MemberId): void {
  if (askForDiff(turn, peer)) waitFor(turn, peer);
}

function waitFor({ state, env }: Turn, peer: MemberId, isWhole: boolean = false): void {
  const { diffFrom, differing } = state;
  const isOn = diffFrom?.peer === peer && (env.nowMs < diffFrom.untilMs || differing.size > 0);
  const sinceMs = isOn ? diffFrom.sinceMs : env.nowMs;
  const untilMs = Math.min(env.nowMs + answerMs, sinceMs + turnMs);
  sliceOf(state, 'replication').diffFrom = { peer, sinceMs, untilMs, isWhole };
}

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
