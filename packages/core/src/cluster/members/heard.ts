/** Who has not been heard of for how long. Pacing and courtesy: safety never depends on it. */
import type { MemberId } from '../../crypto/types.ts';
import { silentHeartbeats } from '../../register/index.ts';
import type { Env } from '../contract/index.ts';
import {
  estateOf,
  isCallDue,
  isLargeCluster,
  type NodeState,
  send,
  sliceOf,
  type Turn,
} from '../state/index.ts';

/** A node and what it knows of the others. */
export interface Knowledge {
  readonly state: NodeState;
  readonly env: Pick<Env, 'replica'>;
}

/** What is read of a step, or between two. */
export type Moment = { readonly state: NodeState; readonly env: Pick<Env, 'nowMs'> };

/** Milliseconds since a member was heard; at most since this node started, as it could not hear anybody before. */
export function silentMs({ state, env }: Moment, member: MemberId): number {
  const heardMs = state.peers.get(member)?.lastHeardMs;
  return env.nowMs - Math.max(state.startedAtMs, heardMs ?? Number.NEGATIVE_INFINITY);
}

/**
 * For how long this node has tried in vain to reach a member, in milliseconds. In a small cluster: since it was last heard. In a
 * large one: since this node stays connected to it, or calls it; 0 while it does neither. Who was connected until a moment ago is missed since
 * then: it may have had nothing to say for hours.
 */
export function missedMs(turn: Moment, member: MemberId): number {
  const { stayConnectedTo, called, peers } = turn.state;
  const { connected = false, lastHeardMs, lostAtMs } = peers.get(member) ?? {};
  const lastMs = Math.max(
    lastHeardMs ?? Number.NEGATIVE_INFINITY,
    lostAtMs ?? Number.NEGATIVE_INFINITY,
  );
  if (stayConnectedTo === undefined)
    return Math.min(silentMs(turn, member), turn.env.nowMs - lastMs);
  const calledMs = called.get(member)?.sinceMs ?? Number.POSITIVE_INFINITY;
  const sinceMs = Math.min(calledMs, stayConnectedTo.get(member) ?? Number.POSITIVE_INFINITY);
  if (connected || sinceMs === Number.POSITIVE_INFINITY) return 0;
  return turn.env.nowMs - Math.max(sinceMs, lastMs);
}

/** True for a member that is not connected, and that this node has tried to reach for so many heartbeats. */
export function isMissedFor(turn: Moment, member: MemberId, heartbeats: number): boolean {
  const { state } = turn;
  if (isReachable(state, member)) return false;
  return missedMs(turn, member) >= heartbeats * state.tuning.heartbeatMs;
}

/** Whoever lives is connected by then, if it can be at all. Milliseconds. */
const dialMs = 15_000;

/** True for a member that seems to live: it is connected or, in a large cluster, was not called in vain. */
export function seemsAlive(turn: Moment, member: MemberId): boolean {
  if (isReachable(turn.state, member)) return true;
  return isLargeCluster(turn.state) && missedMs(turn, member) < dialMs;
}

/** Who lives mostly comes this soon when it is called. Milliseconds. */
const comingMs = 3_000;

/** True for a member that this node called a moment ago, so that it may be connected soon. */
export function mayCome({ state, env }: Moment, member: MemberId): boolean {
  const sinceMs = state.called.get(member)?.sinceMs ?? Number.NEGATIVE_INFINITY;
  return env.nowMs - sinceMs < comingMs;
}

/**
 * True for a member that messages are sent to: who seems to live, and in a large cluster, as a message connects the two, now and
 * then also somebody who did not come. Example: a member restarts just when this node asks it for space. Nobody else has reason
 * to connect the two: without another try this node would never ask it again.
 */
export function isInReach(turn: Turn, member: MemberId): boolean {
  if (seemsAlive(turn, member)) return true;
  const { stayConnectedTo, called } = turn.state;
  // Whom this node stays connected to is dialled all the time.
  if (stayConnectedTo === undefined || stayConnectedTo.has(member)) return false;
  const triedMs = called.get(member)?.triedMs ?? Number.NEGATIVE_INFINITY;
  return isCallDue(turn, member) || turn.env.nowMs - triedMs < dialMs;
}

/** True when a member is connected and said something within three heartbeats: a connection may be half open. */
export function isTalking(turn: Turn, member: MemberId): boolean {
  const { peers, tuning } = turn.state;
  if (peers.get(member)?.connected !== true) return false;
  return silentMs(turn, member) < silentHeartbeats * tuning.heartbeatMs;
}

/**
 * True when nothing has come from a member for less than three heartbeats, though it did not hang up: its agent may hang for a moment, or
 * a cable be pulled, while its containers live.
 */
export function mayLive(turn: Turn, member: MemberId): boolean {
  const { peers, tuning } = turn.state;
  const { connected, isSilent } = peers.get(member) ?? {};
  if (connected !== false || isSilent !== true) return false;
  return silentMs(turn, member) < silentHeartbeats * tuning.heartbeatMs;
}

/** The longest pause before a member that lost another one dials it again. Milliseconds. */
export const redialMs = 30_000;

/**
 * True for a node that has only just met most of those it is connected to, and so cannot say yet whom it does not hear. Example: a switch
 * restarts. This node has member B back at once, and member C, which lives, some seconds later. In a large cluster only those count that
 * it stays connected to: whoever has something to say connects at any time.
 */
export function wasCutOff({ state, env }: Moment): boolean {
  const { stayConnectedTo, peers, tuning } = state;
  const sinceMs = env.nowMs - Math.min(redialMs, tuning.heartbeatMs);
  let all = 0;
  let met = 0;
  for (const member of (stayConnectedTo ?? peers).keys()) {
    const { connected = false, connectedAtMs = 0 } = peers.get(member) ?? {};
    if (!connected) continue;
    all += 1;
    if (connectedAtMs > sinceMs) met += 1;
  }
  return met * 2 > all;
}

/**
 * True when a member was silent for the reclaim delay, while this node hears most of the others that it means to hear. A node
 * that hears few of them is more likely to be cut off itself.
 */
export function isSilent(turn: Turn, member: MemberId): boolean {
  return silentMs(turn, member) >= turn.state.tuning.reclaimMs && hearsMost(turn, member);
}

function hearsMost({ state, env }: Turn, but: MemberId): boolean {
  let others = 0;
  let heard = 0;
  for (const member of state.stayConnectedTo?.keys() ?? livingMembers({ state, env })) {
    if (member === but || member === state.member) continue;
    others += 1;
    if (state.peers.get(member)?.connected === true) heard += 1;
  }
  return heard * 2 >= others;
}

/** True when this node's own register is sealed: it takes nothing any more, and only keeps registers of others. */
export function isOwnSealed({ state }: Pick<Knowledge, 'state'>): boolean {
  return estateOf(state).sealed === true;
}

/** Members that count: admitted, announced, and neither left nor forgotten. This one included. */
export function livingMembers({ state, env }: Knowledge): readonly MemberId[] {
  const { present, admissions } = env.replica;
  const known = [...present.keys()].filter((member) => admissions.isAdmitted(member));
  return known.includes(state.member) ? known : [...known, state.member];
}

/** All that live or own something in the view: of some members the announcement may not have come yet. */
export function knownMembers(turn: Knowledge): readonly MemberId[] {
  const { view, registers } = turn.env.replica;
  const owners = view.pools.flatMap((pool) => ownersOf(turn, pool));
  const all = new Set([...livingMembers(turn), ...owners]);
  return [...all].filter((member) => !registers.isGone(member)).sort();
}

/** Members, or former ones, that own something of a pool. A member may give of its own to names that it made up. */
export function ownersOf({ env }: Knowledge, pool: string): readonly MemberId[] {
  const { view, admissions } = env.replica;
  return [...view.shares(pool).keys()].filter((member) => admissions.wasAdmitted(member));
}

/** How long to wait for a member's answer. A donor takes up to two more round trips to write its register. Milliseconds. */
export function answerMs(state: NodeState, member: MemberId, kind: 'stock' | 'grant'): number {
  const roundTripMs = state.peers.get(member)?.roundTripMs ?? 0;
  return state.tuning.requestTimeoutMs + (kind === 'grant' ? 3 : 1) * roundTripMs;
}

/** Connected, or this node itself. */
export function isReachable(state: NodeState, member: MemberId): boolean {
  return member === state.member || state.peers.get(member)?.connected === true;
}

// Whether a member answers right now. A machine that lost power stays connected for many seconds, and a quiet member says nothing for a minute.

/** A member that has sent something this recently is not probed. Milliseconds, as is the next. */
const recentMs = 1_000;
/** A member that has not answered a probe by then is absent. */
const probeMs = 2_000;

/** Sends a probe if that is needed to tell. The caller asks again while the result is `probing`. */
export function contactWith(turn: Turn, member: MemberId): 'present' | 'probing' | 'absent' {
  const { nowMs } = turn.env;
  const peer = sliceOf(turn.state, 'members').peers.get(member);
  if (peer?.connected !== true) return 'absent';
  const { lastHeardMs = Number.NEGATIVE_INFINITY, probedAtMs } = peer;
  if (nowMs - lastHeardMs < recentMs) return 'present';
  if (probedAtMs !== undefined && probedAtMs > lastHeardMs)
    return nowMs - probedAtMs < probeMs ? 'probing' : 'absent';
  peer.probedAtMs = nowMs;
  // Every release answers this at once from memory, and it changes nothing.
  send(turn, member, { type: 'errand', owner: member, errand: { want: 'read', accepted: 0 } });
  return 'probing';
}
