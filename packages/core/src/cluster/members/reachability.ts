/**
 * Which members are reachable, and for how long the others have been silent. This affects only timing; safety never
 * depends on it.
 */
import type { MemberId } from '../../crypto/types.ts';
import { silentHeartbeats } from '../../register/index.ts';
import type { Env } from '../contract/index.ts';
import {
  estateOf,
  isLargeCluster,
  isRedialDue,
  type NodeState,
  send,
  sliceOf,
  type Turn,
} from '../state/index.ts';
import { stretchInCrowd } from './arrivals.ts';

/** A node's state together with its replica, from which it knows the other members. */
export interface NodeContext {
  readonly state: NodeState;
  readonly env: Pick<Env, 'replica'>;
}

/** A node's state and the current time, which are available both during a step and between steps. */
export type NodeWithClock = { readonly state: NodeState; readonly env: Pick<Env, 'nowMs'> };

/** Milliseconds since the last contact with a member, or since this node started if there was none. */
export function silentMs({ state, env }: NodeWithClock, member: MemberId): number {
  const lastContactMs = state.peers.get(member)?.lastHeardMs;
  return env.nowMs - Math.max(state.startedAtMs, lastContactMs ?? Number.NEGATIVE_INFINITY);
}

/**
 * For how long this node has failed to reach a member, in milliseconds. In a small cluster it counts from the last
 * contact. In a large one it counts from when this node began to dial the member, and is 0 if it does not dial it. The
 * end of a connection counts as contact, because a connected member may send nothing for hours.
 */
export function unreachableMs(turn: NodeWithClock, member: MemberId): number {
  const { stayConnectedTo, pendingDials, peers } = turn.state;
  const { connected = false, lastHeardMs, lostAtMs } = peers.get(member) ?? {};
  const lastMs = Math.max(
    lastHeardMs ?? Number.NEGATIVE_INFINITY,
    lostAtMs ?? Number.NEGATIVE_INFINITY,
  );
  if (stayConnectedTo === undefined)
    return Math.min(silentMs(turn, member), turn.env.nowMs - lastMs);
  const dialledAtMs = pendingDials.get(member)?.sinceMs ?? Number.POSITIVE_INFINITY;
  const sinceMs = Math.min(dialledAtMs, stayConnectedTo.get(member) ?? Number.POSITIVE_INFINITY);
  if (connected || sinceMs === Number.POSITIVE_INFINITY) return 0;
  return turn.env.nowMs - Math.max(sinceMs, lastMs);
}

/** True if a member is not connected, and this node has tried to reach it for at least `heartbeats` intervals. */
export function isUnreachableFor(
  turn: NodeWithClock,
  member: MemberId,
  heartbeats: number,
): boolean {
  const { state } = turn;
  if (isReachable(state, member)) return false;
  return unreachableMs(turn, member) >= heartbeats * state.tuning.heartbeatMs;
}

/** A running, reachable member connects within this time of being dialled. Milliseconds. */
const dialTimeoutMs = 15_000;

/**
 * True if a member is connected. In a large cluster, an unconnected member also counts as alive until this node has
 * tried to reach it for `dialTimeoutMs`.
 */
export function seemsAlive(turn: NodeWithClock, member: MemberId): boolean {
  if (isReachable(turn.state, member)) return true;
  return isLargeCluster(turn.state) && unreachableMs(turn, member) < dialTimeoutMs;
}

/** A running member usually connects within this time of being dialled. Milliseconds. */
const typicalConnectMs = 3_000;

/** True for a member that this node began to dial a moment ago, so it may connect soon. */
export function mayConnectSoon({ state, env }: NodeWithClock, member: MemberId): boolean {
  const sinceMs = state.pendingDials.get(member)?.sinceMs ?? Number.NEGATIVE_INFINITY;
  return env.nowMs - sinceMs < typicalConnectMs;
}

/**
 * True if it is worth sending to a member: it seems alive or, in a large cluster, is due for another on-demand dial.
 * Example: a member restarts just as this node asks it for space. Nothing else connects the two, so without a retry
 * this node would never ask it again.
 */
export function mayBeReachable(turn: Pick<Turn, 'state' | 'env'>, member: MemberId): boolean {
  if (seemsAlive(turn, member)) return true;
  const { stayConnectedTo, pendingDials } = turn.state;
  // Permanent peers are redialled anyway, so they need no message to trigger a dial.
  if (stayConnectedTo === undefined || stayConnectedTo.has(member)) return false;
  const triedMs = pendingDials.get(member)?.triedMs ?? Number.NEGATIVE_INFINITY;
  return isRedialDue(turn, member) || turn.env.nowMs - triedMs < dialTimeoutMs;
}

/** True when a member is connected and said something within three heartbeats: a connection may be half open. */
export function hasRecentMessage(turn: Turn, member: MemberId): boolean {
  const { peers, tuning } = turn.state;
  if (peers.get(member)?.connected !== true) return false;
  return silentMs(turn, member) < silentHeartbeats * tuning.heartbeatMs;
}

/**
 * True if a member's connection timed out instead of closing, and the last contact was within three heartbeats. Its
 * agent may be stalled or its cable pulled, while its containers still run.
 */
export function hasRecentlyTimedOut(turn: Turn, member: MemberId): boolean {
  const { peers, tuning } = turn.state;
  const { connected, isSilent } = peers.get(member) ?? {};
  if (connected !== false || isSilent !== true) return false;
  return silentMs(turn, member) < silentHeartbeats * tuning.heartbeatMs;
}

/**
 * Estimates how much longer any guardian counts a member as running, unless the member closed its connection. Another
 * guardian's last contact can be one heartbeat later than this node's.
 */
export function msUntilPresumedStopped(turn: NodeWithClock, member: MemberId): number {
  const { peers, tuning } = turn.state;
  const { connected, isSilent } = peers.get(member) ?? {};
  if (!connected && !isSilent) return 0;
  const limitMs = (silentHeartbeats + 1) * tuning.heartbeatMs;
  return Math.max(0, Math.ceil(limitMs - silentMs(turn, member)));
}

/** The longest pause before a member redials a peer after their connection has ended. Milliseconds. */
export const redialMs = 30_000;

/**
 * True if a member has been silent for the reclaim delay, while at least half of this node's other expected peers are
 * connected. A node with fewer is more likely to be cut off itself. Ephemeral peers do not count, because most may be dead.
 */
export function isLongSilent(turn: Turn, member: MemberId): boolean {
  return silentMs(turn, member) >= turn.state.tuning.reclaimMs && reachesHalfOfPeers(turn, member);
}

/**
 * The members that this node should reach. After two reclaim delays only its guardians count, whose dead are replaced.
 * Otherwise dead members would keep their reserve once they outnumber the others.
 */
function expectedPeers(turn: Turn, silent: MemberId): Iterable<MemberId> {
  const { register, stayConnectedTo, tuning } = turn.state;
  const guardians = register.proposing?.proposer.set.members;
  if (guardians !== undefined && silentMs(turn, silent) >= 2 * tuning.reclaimMs)
    return guardians.map(({ member }) => member);
  return stayConnectedTo?.keys() ?? currentMembers(turn);
}

function reachesHalfOfPeers(turn: Turn, except: MemberId): boolean {
  const { state, env } = turn;
  let others = 0;
  let connectedCount = 0;
  for (const member of expectedPeers(turn, except)) {
    if (member === except || member === state.member || state.drains?.deleted.has(member)) continue;
    if (env.replica.admissions.isEphemeral(member)) continue;
    others += 1;
    if (state.peers.get(member)?.connected === true) connectedCount += 1;
  }
  return connectedCount * 2 >= others;
}

/** True if this node's register is sealed: it accepts no more space, and only acts as a guardian. */
export function isOwnRegisterSealed({ state }: Pick<NodeContext, 'state'>): boolean {
  return estateOf(state).sealed === true;
}

/** The current members: admitted, announced, and neither left nor forgotten. Always includes this node. */
export function currentMembers({ state, env }: NodeContext): readonly MemberId[] {
  const { present, admissions } = env.replica;
  const admitted = [...present.keys()].filter((member) => admissions.isAdmitted(member));
  return admitted.includes(state.member) ? admitted : [...admitted, state.member];
}

/** The current members, plus owners in the view whose announcement may not have arrived yet. */
export function knownMembers(turn: NodeContext): readonly MemberId[] {
  const { view, registers } = turn.env.replica;
  const owners = view.pools.flatMap((pool) => ownersOf(turn, pool));
  const all = new Set([...currentMembers(turn), ...owners]);
  return [...all].filter((member) => !registers.isGone(member)).sort();
}

/**
 * The current or former members that own space in a pool. Leaves out ids that were never admitted, to which a Byzantine
 * member may grant its space.
 */
export function ownersOf({ env }: NodeContext, pool: string): readonly MemberId[] {
  const { view, admissions } = env.replica;
  return [...view.shares(pool).keys()].filter((member) => admissions.wasAdmitted(member));
}

/**
 * How long to wait for a member's answer. A donor takes up to two more round trips to write its register. Milliseconds.
 */
export function answerTimeoutMs(
  state: NodeState,
  member: MemberId,
  kind: 'stock' | 'grant',
): number {
  const roundTripMs = state.peers.get(member)?.roundTripMs ?? 0;
  const workMs = stretchInCrowd(state, state.tuning.requestTimeoutMs);
  return workMs + (kind === 'grant' ? 3 : 1) * roundTripMs;
}

/** True if the member is connected, or is this node itself. */
export function isReachable(state: NodeState, member: MemberId): boolean {
  return member === state.member || state.peers.get(member)?.connected === true;
}

/** True for a connected member that does not vote until an operator confirms its state directory. */
export function awaitsOperator(state: NodeState, member: MemberId): boolean {
  return state.peers.get(member)?.awaitsOperator === true;
}

// This section sends a member a test message, to see whether it answers right now. A connection does not show that,
// because a machine that lost power stays connected for many seconds. Nor does silence, because an idle member may send
// nothing for a minute.

/** A member that has sent a message this recently counts as responding, without a test message. Milliseconds. */
const recentContactMs = 1_000;
/** A member that does not answer a test message within this time is absent. Milliseconds. */
const probeTimeoutMs = 2_000;

/**
 * Tells whether a member responds right now, and sends it a test message if necessary. The caller asks again while the
 * result is `probing`.
 */
export function probeContact(turn: Turn, member: MemberId): 'present' | 'probing' | 'absent' {
  const { nowMs } = turn.env;
  const peer = sliceOf(turn.state, 'members').peers.get(member);
  if (peer?.connected !== true) return 'absent';
  const { lastHeardMs = Number.NEGATIVE_INFINITY, probedAtMs } = peer;
  if (nowMs - lastHeardMs < recentContactMs) return 'present';
  if (probedAtMs !== undefined && probedAtMs > lastHeardMs)
    return nowMs - probedAtMs < probeTimeoutMs ? 'probing' : 'absent';
  peer.probedAtMs = nowMs;
  // Use a read as the test message: agents of every release answer it at once from memory, and it changes nothing.
  send(turn, member, { type: 'errand', owner: member, errand: { want: 'read', accepted: 0 } });
  return 'probing';
}
