/**
 * Chooses the members that this node stays connected to. In a small cluster that is all of them. In a large one:
 *
 * 1. its guardians and the members that it guards, which exchange heartbeats;
 * 2. while it has blocks of forgotten members in hold-down, their guardians, one of which may still be in contact with
 *   the owner;
 * 3. a few random neighbours, so that gossip reaches every member.
 *
 * With six guardians and three neighbours each, a node has about eighteen connections, whatever the size of the
 * cluster. A random graph of that degree stays connected when a third of its nodes die at once. Other members are
 * dialled on demand (see `send`).
 *
 * Guarantee: a cluster reconnects after a long partition. Every few minutes a new neighbour is drawn from all members,
 * including unreachable ones.
 */
import type { MemberId } from '../../crypto/types.ts';
import { isGuardian } from '../../register/index.ts';
import { currentAcceptor } from '../guarding/index.ts';
import { activeMembers, missedMs } from '../members/index.ts';
import { estateOf, isLargeCluster, sliceOf, type Turn } from '../state/index.ts';

/** A randomly chosen peer ("neighbour") is replaced if this node cannot reach it within this time. Milliseconds. */
const neighbourTimeoutMs = 30_000;
/** The oldest neighbour is replaced by a new random one after about this many heartbeats. */
const renewal = 10;
/** A cluster that shrinks below this share of `meshUpTo` is small again. */
const shrunk = 0.75;
/**
 * During hold-downs, this node stays connected to the guardians of at most this many forgotten members: the latest that
 * it received space from.
 */
const maxHoldDownOwners = 8;

/** Marks the choice of peers as stale, after members, guardians or connections changed. */
export function peersChanged({ state }: Turn): void {
  if (!state.arePeersStale) sliceOf(state, 'peering').arePeersStale = true;
}

/** Recomputes the members to stay connected to, and emits the effect `peers` if they changed. */
export function peersDue(turn: Turn): void {
  const { state, env } = turn;
  const own = sliceOf(state, 'peering');
  own.arePeersStale = false;
  const { meshUpTo } = state.tuning;
  const wasLarge = isLargeCluster(state);
  if (!wasLarge && env.replica.members.size <= meshUpTo) return;
  const needed = neededPeers(turn);
  const staying = state.neighbours.filter((member) => mayStay(turn, member, needed));
  // Iterate over all members only if a neighbour must be drawn: in a mass join, this function runs once per new member.
  const isComplete = wasLarge && staying.length >= state.tuning.neighbours;
  if (!isComplete || env.nowMs >= state.renewAtMs) {
    const living = activeMembers(turn);
    const isLarge = living.length > (wasLarge ? meshUpTo * shrunk : meshUpTo);
    if (!isLarge) return stayConnectedToAll(turn);
    own.neighbours = drawNeighbours(turn, living, needed, staying);
  }
  const before = state.stayConnectedTo;
  const all = [...new Set([...needed, ...own.neighbours])];
  if (all.length === before?.size && all.every((member) => before.has(member))) return;
  own.stayConnectedTo = new Map(all.map((member) => [member, before?.get(member) ?? env.nowMs]));
  turn.effects.push({ type: 'peers', stayConnectedTo: all });
}

function stayConnectedToAll({ state, effects }: Turn): void {
  if (!isLargeCluster(state)) return;
  const own = sliceOf(state, 'peering');
  own.stayConnectedTo = undefined;
  own.neighbours = [];
  effects.push({ type: 'peers', stayConnectedTo: undefined });
}

/**
 * The required peers: this node's guardians, the members that it guards, and the guardians of members whose blocks it
 * has in hold-down.
 */
function neededPeers(turn: Turn): ReadonlySet<MemberId> {
  const { state, env } = turn;
  const { registers } = env.replica;
  const guardians = state.register.proposing?.proposer.set.members ?? [];
  const needed = new Set(guardians.map(({ member }) => member));
  for (const owner of state.keptEpochs.keys()) {
    const record = registers.isGone(owner) ? undefined : currentAcceptor(turn, owner)?.record;
    if (record !== undefined && isGuardian(record.set, state)) needed.add(owner);
  }
  if (state.rests.size > 0) {
    const from = Object.keys(estateOf(state).in).filter((member) => registers.isGone(member));
    for (const owner of from.slice(-maxHoldDownOwners)) {
      for (const { member } of registers.latest(owner)?.members ?? []) needed.add(member);
    }
  }
  needed.delete(state.member);
  return new Set([...needed].filter((member) => !registers.isGone(member)));
}

/** True if a random neighbour may stay: it is a current member, was reachable recently, and is not `needed` anyway. */
function mayStay(turn: Turn, member: MemberId, needed: ReadonlySet<MemberId>): boolean {
  const { admissions, registers } = turn.env.replica;
  const lives = admissions.isAdmitted(member) && !registers.isGone(member);
  return lives && !needed.has(member) && missedMs(turn, member) < neighbourTimeoutMs;
}

/**
 * Adds random members to the `staying` neighbours until there are enough. When a renewal is due, also replaces the
 * oldest.
 */
function drawNeighbours(
  turn: Turn,
  living: readonly MemberId[],
  needed: ReadonlySet<MemberId>,
  staying: readonly MemberId[],
): readonly MemberId[] {
  const { state, env } = turn;
  const { neighbours: count, heartbeatMs } = state.tuning;
  const drawn = [...staying];
  const isRenewed = env.nowMs >= state.renewAtMs && drawn.length === count;
  if (env.nowMs >= state.renewAtMs) {
    sliceOf(state, 'peering').renewAtMs = env.nowMs + renewal * heartbeatMs * (0.5 + env.random());
  }
  const wanted = isRenewed ? count + 1 : count;
  for (let tries = 8 * count; drawn.length < wanted && tries > 0; tries -= 1) {
    const member = living[Math.floor(env.random() * living.length)] as MemberId;
    const isNew = member !== state.member && !needed.has(member) && !drawn.includes(member);
    if (isNew) drawn.push(member);
  }
  return drawn.slice(-count);
}
