/**
 * When this node moves its register to other guardians. The set follows from the cluster's size and zones, without
 * configuration.
 *
 * Guarantees: a change is tried only while all of the next guardians are connected; a guardian that lost its state is
 * seeded again in a new epoch; a failed attempt leaves the current guardians in place.
 */
import type { MemberId } from '../../crypto/types.ts';
import type { Guardian, GuardianSet } from '../../estate/index.ts';
import {
  guardianCountAmong,
  largeGuardianSetSize,
  minMembersForLargeSet,
  smallGuardianSetSize,
} from '../../register/guardians.ts';
import { manyZones, sameSet } from '../../register/index.ts';
import { isPublishingProof } from '../guarding/index.ts';
import {
  connectedPeers,
  expectedLastingCount,
  expectedMemberCount,
  hasEnoughLasting,
  hasSynchronized,
  isDraining,
  isDrainingOrDeleted,
  isEphemeral,
  isMemberDeleted,
  isOnlyOneMemberStaying,
  isReachable,
  lastingAmong,
  markStandingDown,
  mayGuard,
  minLastingMembers,
  type NodeContext,
  reliesOnLasting,
  stretchInCrowd,
} from '../members/index.ts';
import { isBusy, repeatRequest, shortenBackoff } from '../proposing/index.ts';
import { isLargeCluster, mayOpenBlocks, sliceOf, type Turn } from '../state/index.ts';
import {
  areConnected,
  connectTimeoutMs,
  isUnguarded,
  minMembersForGuardians,
  wantedGuardians,
} from './guardianChoice.ts';
import {
  isDepartedOrLongAbsent,
  recordReplacedGuardians,
  unreachableGuardians,
} from './lostGuardians.ts';
import { isStandingDown, isStoppedNewcomer } from './newcomers.ts';
import { hasNonVoter, shouldSkipEpoch } from './nonVoting.ts';
import { changeGuardians } from './own.ts';
import { storesRegisterAlone } from './quorum.ts';
import { needsGuardians } from './unguarded.ts';

/** Marks the choice of guardians as stale, after members joined, departed or changed. */
export function markGuardiansStale({ state }: Turn): void {
  sliceOf(state, 'register').register.isSetStale = true;
}

/** A member has reconnected. It may be a guardian that did not answer, so pending requests are retried soon. */
export function onMemberReconnected(turn: Turn): void {
  markGuardiansStale(turn);
  const { proposing } = sliceOf(turn.state, 'register').register;
  if (proposing !== undefined) shortenBackoff(turn, proposing);
}

/** A member has disconnected. If it is a newcomer, it stops being a guardian while the others still have a quorum. */
export function onMemberDisconnected(turn: Turn, member: MemberId): void {
  if (isStoppedNewcomer(turn, member)) markGuardiansStale(turn);
}

/** A refused newcomer asks to be replaced as a guardian while it still votes. */
export function onStandDown(turn: Turn, member: MemberId): void {
  markStandingDown(turn, member);
  markGuardiansStale(turn);
}

/** A program waits for the start of its peer, whose first request to this member found no connection. */
export function repeatFirstRead(turn: Turn, member: MemberId): void {
  const { booted, offline } = turn.state;
  const { proposing } = sliceOf(turn.state, 'register').register;
  if (!booted && offline?.chosen && proposing) repeatRequest(turn, proposing, member);
}

/** Starts a reconfiguration if this node's register should have other guardians and no write is under way. */
export function ensureGuardians(turn: Turn): void {
  const { state, env } = turn;
  const { register } = sliceOf(state, 'register');
  const isIdle = register.writing === undefined && state.inFlight === undefined;
  if (!mayOpenBlocks(state) || state.hasLeft || !isIdle) return;
  if (register.proposing !== undefined && (isBusy(register.proposing) || !register.isRead)) return;
  if (!isGuardianReviewDue(turn) || env.nowMs < register.moveAtMs) return;
  // Wait until the proof of the current guardians is stored, because the next guardians require it.
  if (isPublishingProof(state, state.member)) return;
  if (awaitsCheckpoint(turn)) return;
  register.isSetStale = false;
  prolongDrawInCrowd(turn);
  const awaitedGuardians = pendingGuardians(turn);
  if (awaitedGuardians === undefined) register.lookAtMs = Number.POSITIVE_INFINITY;
  const { member, store } = state;
  const current = register.proposing?.proposer.set ?? { epoch: 1, members: [{ member, store }] };
  const lost = unreachableGuardians(turn, current);
  const members = changedGuardians(turn, current, lost, awaitedGuardians);
  if (members !== undefined && mayGetMoreGuardiansSoon(turn, current, members)) {
    register.lookAtMs = state.arrivals?.untilMs ?? env.nowMs;
    return;
  }
  if (members !== undefined && !areConnected(turn, members, awaitedGuardians !== undefined)) {
    if (awaitedGuardians === undefined)
      scheduleRedraw(turn, members, isUnguarded(member, current.members));
    return;
  }
  // Clear the candidate guardians, or this node would keep waiting for them after their deadline.
  register.drawn = [];
  if (members === undefined) return;
  register.abstaining.clear();
  register.relieved = undefined;
  recordReplacedGuardians(turn, lost, members);
  changeGuardians(turn, members);
}

/**
 * True if members are arriving that allow a larger set than `next`, and no current guardian is missing. Otherwise each node
 * of a crowd would move its register to three guardians, then to four, and then to six.
 */
function mayGetMoreGuardiansSoon(
  turn: Turn,
  current: GuardianSet,
  next: readonly Guardian[],
): boolean {
  return (
    next.length < expectedGuardianCount(turn) &&
    current.members.every(
      ({ member }) => isReachable(turn.state, member) && !isStandingDown(turn, member),
    )
  );
}

/** How many guardians this node can have once the members that are arriving have started. */
function expectedGuardianCount(node: NodeContext): number {
  const { state } = node;
  if (!hasEnoughLasting(node)) return guardianCountAmong(expectedMemberCount(state));
  // To a joining node, a lasting member that is off looks like one that is arriving. An ephemeral node does not wait for it.
  const limit = isEphemeral(node) ? minLastingMembers : Number.POSITIVE_INFINITY;
  return guardianCountAmong(Math.min(expectedLastingCount(state), limit));
}

/** How many guardians the present members allow. */
function possibleGuardianCount(node: NodeContext): number {
  const members = [...node.env.replica.present.keys()];
  return guardianCountAmong(
    (hasEnoughLasting(node) ? lastingAmong(node, members) : members).length,
  );
}

/** True while this node has fewer guardians than the members allow, and expects or enlists more. */
export function awaitsMoreGuardians(node: NodeContext): boolean {
  const { state, env } = node;
  const { epoch = 1, members } = env.replica.registers.latest(state.member) ?? {};
  const count = members?.length ?? 1;
  if (count < expectedGuardianCount(node)) return true;
  if (count >= possibleGuardianCount(node)) return false;
  const { lookAtMs, proposing } = state.register;
  const { goal, set } = proposing?.proposer ?? {};
  return Number.isFinite(lookAtMs) || goal?.kind === 'move' || (set?.epoch ?? 1) > epoch;
}

/**
 * True while a joining node lacks the checkpoint that a peer reports. It knows only other joining nodes then. As its
 * guardians they would have to confirm that checkpoint, which they lack too. An ephemeral node that has never heard
 * of a lasting member is in that position before any peer reports a checkpoint.
 */
function awaitsCheckpoint(turn: Turn): boolean {
  const { state, env } = turn;
  if (!storesRegisterAlone(state)) return false;
  const { checkpoint, members } = env.replica;
  if (
    checkpoint === undefined &&
    isEphemeral(turn) &&
    lastingAmong(turn, [...members.keys()]).length === 0
  )
    return true;
  if (hasSynchronized(turn)) return false;
  return [...(state.checkpoints?.reports.values() ?? [])].some(({ id }) => id !== '');
}

/** Returns the guardians that should replace the `current` ones, or undefined if no change is needed. */
function changedGuardians(
  turn: Turn,
  current: GuardianSet,
  lost: readonly MemberId[],
  awaited: readonly Guardian[] | undefined,
): readonly Guardian[] | undefined {
  const isLargeSetHealthy =
    isLargeCluster(turn.state) && lost.length === 0 && areGuardiansHealthy(turn, current);
  if (isLargeSetHealthy && !mayImproveGuardians(turn, current)) return undefined;
  const members = awaited ?? nextGuardians(turn, current, lost);
  const needsNewEpoch =
    hasNonVoter(turn, current) ||
    (members.length >= minMembersForGuardians && shouldSkipEpoch(turn));
  const isSetUnchanged = sameSet({ ...current, members }, current) && !needsNewEpoch;
  if (members.length === 0 || isSetUnchanged) return undefined;
  const established = current.members.filter(({ member }) => !isStoppedNewcomer(turn, member));
  const wouldShrinkSet =
    members.length < minMembersForGuardians && established.length >= minMembersForGuardians;
  return wouldShrinkSet && needsGuardians(turn) && !isOnlyOneMemberStaying(turn.state)
    ? undefined
    : members;
}

/**
 * The guardians that this node should have. The `lost` ones are left out, unless that leaves a set too small to survive
 * a rollback. A draining guardian must go even then, and cannot while a lost one stays: all next guardians must enlist.
 * If the members of a draw do not connect in time, connected members replace them: many members, or a whole zone, may
 * be dead.
 */
function nextGuardians(
  turn: Turn,
  { members: current }: GuardianSet,
  lost: readonly MemberId[],
): readonly Guardian[] {
  const { member, register } = turn.state;
  const hasDrainingGuardian = current.some((each) => isDraining(turn.state, each.member));
  const minSize = hasDrainingGuardian ? minMembersForGuardians : smallGuardianSetSize;
  const drawGuardians = (isConnectedOnly: boolean): readonly Guardian[] => {
    if (lost.length > 0) {
      const others = wantedGuardians(turn, member, current, { lost, isConnectedOnly });
      if (others.length >= Math.min(minSize, current.length)) return others;
    }
    return wantedGuardians(turn, member, current, { isConnectedOnly });
  };
  const connectedGuardians = register.drawn.length > 0 ? drawGuardians(true) : [];
  const areEnoughConnected =
    connectedGuardians.length >= Math.max(smallGuardianSetSize, current.length) &&
    !connectedGuardians.some((each) => lost.includes(each.member));
  return areEnoughConnected ? connectedGuardians : drawGuardians(false);
}

/**
 * True if the set of guardians is large enough and all its guardians are alive and voting. A large cluster then needs
 * no new choice of guardians.
 */
function areGuardiansHealthy(turn: Turn, set: GuardianSet): boolean {
  const { members } = turn.env.replica;
  const { relieved } = turn.state.register;
  const isHealthy = ({ member, store }: Guardian): boolean =>
    member !== relieved &&
    mayGuard(turn, member, turn.state.member) &&
    members.get(member)?.store === store &&
    !isDepartedOrLongAbsent(turn, member) &&
    !isDrainingOrDeleted(turn.state, member);
  return (
    !(reliesOnLasting(turn) && isUnguarded(turn.state.member, set.members)) &&
    set.members.length >= smallGuardianSetSize &&
    set.members.every(isHealthy) &&
    !hasNonVoter(turn, set)
  );
}

/**
 * True if a better set of guardians may exist. Either the cluster allows a larger set, or one zone has more than two
 * guardians although they could spread over three zones.
 */
function mayImproveGuardians({ state, env }: Turn, { members }: GuardianSet): boolean {
  const { replica } = env;
  const isSmallSet = members.length < largeGuardianSetSize;
  if (isSmallSet && replica.present.size >= minMembersForLargeSet) return true;
  const ownZone = replica.members.get(state.member)?.zone;
  // Assume that if this node has no zone, the other members have none either, and skip counting them.
  if (!ownZone) return false;
  const zones = members.map(({ member }) => replica.members.get(member)?.zone);
  const isZoneCrowded = zones.some(
    (zone) => zone && zones.filter((each) => each === zone).length > 2,
  );
  if (!isSmallSet && !isZoneCrowded) return false;
  let largeZoneCount = 0;
  for (const [zone, count] of replica.zones) {
    if (count - (zone === ownZone ? 1 : 0) >= 2) largeZoneCount += 1;
    if (largeZoneCount === manyZones) return true;
  }
  return false;
}

/** Gives the newly chosen guardians `connectTimeoutMs` to connect, and schedules a new draw to replace those that do not. */
function scheduleRedraw(turn: Turn, members: readonly Guardian[], isUrgent: boolean): void {
  const { state, env } = turn;
  const { register } = sliceOf(state, 'register');
  const isLarge = isLargeCluster(state);
  if (isUrgent && register.drawn.length > 0) dialGuardiansOfPeers(turn);
  register.drawn = isLarge ? members : [];
  register.drawnAtMs = env.nowMs;
  if (isLarge || isUrgent) register.lookAtMs = env.nowMs + connectTimeoutMs;
}

/** Finds running members after a failed draw. If most members are dead, further draws would seldom hit one. */
function dialGuardiansOfPeers(turn: Turn): void {
  const { registers } = turn.env.replica;
  const guardians = connectedPeers(turn).flatMap((peer) => registers.latest(peer)?.members ?? []);
  const distinct = new Map(guardians.map((each) => [each.member, each]));
  areConnected(turn, [...distinct.values()].slice(0, 2 * largeGuardianSetSize));
}

/**
 * Gives the drawn guardians more time while a crowd lasts. It is judged afresh, because a joining node takes all members
 * for newcomers while a long history arrives in parts.
 */
function prolongDrawInCrowd(turn: Turn): void {
  const { state, env } = turn;
  const { register } = sliceOf(state, 'register');
  if (register.drawn.length === 0 || env.nowMs < register.lookAtMs || reliesOnLasting(turn)) return;
  if (env.nowMs < register.drawnAtMs + stretchInCrowd(state, connectTimeoutMs))
    register.lookAtMs = env.nowMs + connectTimeoutMs;
}

/**
 * The recently drawn guardians that are still being dialled, in a large cluster. In a mass join, a node learns of
 * hundreds of members before its guardians connect. If it drew again each time, no draw would ever complete.
 */
function pendingGuardians(turn: Turn): readonly Guardian[] | undefined {
  const { state, env } = turn;
  const { drawn, lookAtMs } = state.register;
  const { registers } = env.replica;
  const isDrawExpired = drawn.length === 0 || env.nowMs >= lookAtMs || !isLargeCluster(state);
  // A long history arrives in parts, so a joining node may have drawn before it knew the lasting members.
  const isUnfit = ({ member }: Guardian): boolean =>
    registers.isGone(member) ||
    isMemberDeleted(state, member) ||
    !mayGuard(turn, member, state.member);
  return isDrawExpired || drawn.some(isUnfit) ? undefined : drawn;
}

/** True if the guardians should be reconsidered: the membership changed, or drawn guardians did not connect in time. */
export function isGuardianReviewDue({ state, env }: Turn): boolean {
  return state.register.isSetStale || env.nowMs >= state.register.lookAtMs;
}
