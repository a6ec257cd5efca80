/**
 * Chooses the members that this node stays connected to. In a small cluster that is all of them. In a large one:
 *
 * 1. its guardians and the members that it guards, which exchange heartbeats;
 * 2. while it has blocks of forgotten members in hold-down, their guardians, one of which may still be in contact with
 *   the owner;
 * 3. a few random neighbours, so that gossip reaches every member;
 * 4. all lasting members, if they are few and the others are ephemeral.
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
import {
  activeMembers,
  isEphemeral,
  lastingAmong,
  possibleGuardians,
  unreachableMs,
} from '../members/index.ts';
import { estateOf, isLargeCluster, sliceOf, type Turn } from '../state/index.ts';

/** A randomly chosen peer ("neighbour") is replaced if this node cannot reach it within this time. Milliseconds. */
const neighbourTimeoutMs = 30_000;
/** The oldest neighbour is replaced by a new random one after about this many heartbeats. */
const neighbourRenewalHeartbeats = 10;
/** A cluster that shrinks below this share of `meshUpTo` is small again. */
const meshShrinkRatio = 0.75;
/**
 * During hold-downs, this node stays connected to the guardians of at most this many forgotten members: the latest that
 * it received space from.
 */
const maxHoldDownFormerOwners = 8;

/** Marks the choice of peers as stale, after members, guardians or connections changed. */
export function markPeersStale({ state }: Turn): void {
  if (!state.arePeersStale) sliceOf(state, 'peering').arePeersStale = true;
}

/** Recomputes the members to stay connected to, and emits the effect `peers` if they changed. */
export function updatePeers(turn: Turn): void {
  const { state, env } = turn;
  const slice = sliceOf(state, 'peering');
  slice.arePeersStale = false;
  const { meshUpTo } = state.tuning;
  const wasLarge = isLargeCluster(state);
  if (!wasLarge && env.replica.members.size <= meshUpTo) return;
  const needed = neededPeers(turn);
  const retained = state.neighbours.filter((member) => mayKeepNeighbour(turn, member, needed));
  // Iterate over all members only if a neighbour must be drawn: in a mass join, this function runs once per new member.
  const hasEnoughNeighbours = wasLarge && retained.length >= state.tuning.neighbours;
  if (!hasEnoughNeighbours || env.nowMs >= state.renewAtMs) {
    const living = activeMembers(turn);
    const isLarge = living.length > (wasLarge ? meshUpTo * meshShrinkRatio : meshUpTo);
    if (!isLarge) return stayConnectedToAll(turn);
    // A lasting member draws no ephemeral neighbour: most may be dead, and the running ones connect to their guardians.
    const candidates = isEphemeral(turn) ? living : possibleGuardians(turn, living);
    slice.neighbours = pickNeighbours(turn, candidates, needed, retained);
  }
  const previousPeers = state.stayConnectedTo;
  const all = [...new Set([...needed, ...slice.neighbours])];
  if (all.length === previousPeers?.size && all.every((member) => previousPeers.has(member)))
    return;
  slice.stayConnectedTo = new Map(
    all.map((member) => [member, previousPeers?.get(member) ?? env.nowMs]),
  );
  turn.effects.push({ type: 'peers', stayConnectedTo: all });
}

function stayConnectedToAll({ state, effects }: Turn): void {
  if (!isLargeCluster(state)) return;
  const slice = sliceOf(state, 'peering');
  slice.stayConnectedTo = undefined;
  slice.neighbours = [];
  effects.push({ type: 'peers', stayConnectedTo: undefined });
}

/**
 * The required peers: this node's guardians, the members that it guards, the guardians of members whose blocks it has
 * in hold-down, and the few lasting members.
 */
function neededPeers(turn: Turn): ReadonlySet<MemberId> {
  const { state, env } = turn;
  const { registers } = env.replica;
  const guardians = state.register.proposing?.proposer.set.members ?? [];
  const needed = new Set([...guardians.map(({ member }) => member), ...fewLastingMembers(turn)]);
  for (const owner of state.keptEpochs.keys()) {
    const record = registers.isGone(owner) ? undefined : currentAcceptor(turn, owner)?.record;
    if (record !== undefined && isGuardian(record.set, state)) needed.add(owner);
  }
  if (state.holdDownDeadlines.size > 0) {
    const departedDonors = Object.keys(estateOf(state).in).filter((member) =>
      registers.isGone(member),
    );
    for (const owner of departedDonors.slice(-maxHoldDownFormerOwners)) {
      for (const { member } of registers.latest(owner)?.members ?? []) needed.add(member);
    }
  }
  needed.delete(state.member);
  return new Set([...needed].filter((member) => !registers.isGone(member)));
}

/**
 * The lasting members, if the cluster is large only because of its ephemeral ones. Otherwise one that misses a first dial
 * would not be dialled again, and too few others might be left as guardians.
 */
function fewLastingMembers(turn: Turn): readonly MemberId[] {
  if (!turn.env.replica.admissions.hasEphemeral) return [];
  const living = activeMembers(turn);
  const lasting = lastingAmong(turn, living);
  return lasting.length < living.length && lasting.length <= turn.state.tuning.meshUpTo
    ? lasting
    : [];
}

/** True if a random neighbour may stay: it is a current member, was reachable recently, and is not `needed` anyway. */
function mayKeepNeighbour(turn: Turn, member: MemberId, needed: ReadonlySet<MemberId>): boolean {
  const { admissions, registers } = turn.env.replica;
  const isMember = admissions.isAdmitted(member) && !registers.isGone(member);
  return isMember && !needed.has(member) && unreachableMs(turn, member) < neighbourTimeoutMs;
}

/**
 * Adds random members to the `retained` neighbours until there are enough. When a renewal is due, also replaces the
 * oldest.
 */
function pickNeighbours(
  turn: Turn,
  living: readonly MemberId[],
  needed: ReadonlySet<MemberId>,
  retained: readonly MemberId[],
): readonly MemberId[] {
  const { state, env } = turn;
  const { neighbours: count, heartbeatMs } = state.tuning;
  const picked = [...retained];
  const isRenewalDue = env.nowMs >= state.renewAtMs && picked.length === count;
  if (env.nowMs >= state.renewAtMs) {
    sliceOf(state, 'peering').renewAtMs =
      env.nowMs + neighbourRenewalHeartbeats * heartbeatMs * (0.5 + env.random());
  }
  const wantedCount = isRenewalDue ? count + 1 : count;
  for (let tries = 8 * count; picked.length < wantedCount && tries > 0; tries -= 1) {
    const member = living[Math.floor(env.random() * living.length)] as MemberId;
    const isNew = member !== state.member && !needed.has(member) && !picked.includes(member);
    if (isNew) picked.push(member);
  }
  return picked.slice(-count);
}
