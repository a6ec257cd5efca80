/** The conditions of a census: when an operator may order one, who must answer it, and how long it may take. */

import type { MemberId } from '../../crypto/types.ts';
import { recordId } from '../../entries/idsAndSignatures.ts';
import { type GiveUpOrder, isGiveUpOrdered } from '../../entries/order.ts';
import { quorumOf } from '../../register/index.ts';
import { isRetired } from '../../replica/checkpoints.ts';
import { isBarredByCensus, latestAcceptor } from '../guarding/index.ts';
import {
  hasRecentlyTimedOut,
  hasSynchronized,
  isOwnRegisterSealed,
  isReachable,
  knownMembers,
  mayBeReachable,
  type NodeContext,
  type NodeWithClock,
  seemsAlive,
} from '../members/index.ts';
import { type ForgetRefusal, forgetRefusal, maxBackoffMs } from '../recovery/index.ts';
import { hasLostQuorum } from '../register/index.ts';
import { estateOf, hasUnadoptedCheckpoint, type NodeState, type Turn } from '../state/index.ts';

/** Why these members cannot be force-forgotten now; undefined if they can. */
export function forceForgetProblem(
  turn: Turn,
  owners: readonly MemberId[],
  orders: readonly GiveUpOrder[],
): ForgetRefusal | undefined {
  const { state } = turn;
  if (!hasValidOrders(turn, state.member, owners, orders)) {
    return forgetRefusal('not-signed', {});
  }
  return censusProblem(turn, owners);
}

/** Returns why even an authority could not force-forget these members now, or undefined if it could. */
export function censusProblem(turn: Turn, owners: readonly MemberId[]): ForgetRefusal | undefined {
  const { state, env } = turn;
  if (owners.includes(state.member)) return forgetRefusal('self', {});
  if (state.quarantined) return forgetRefusal('quarantined', {});
  if (isOwnRegisterSealed(turn)) return forgetRefusal('ended', {});
  // A node with an outdated checkpoint would poll only the members that it knows, and inherit space that others own by
  // now.
  if (hasUnadoptedCheckpoint(state)) return forgetRefusal('behind', {});
  if (!hasSynchronized(turn)) return forgetRefusal('never-synchronized', {});
  if (state.censuses.taken !== undefined) return forgetRefusal('census-running', {});
  if (!state.booted && !hasLostQuorum(turn, owners) && !isLastMember(turn, owners)) {
    return forgetRefusal('starting', {});
  }
  for (const owner of owners) {
    const isRetiredOwner = isRetired(env.replica, owner) && hasLeftoverSpace(turn, owner);
    if (!isRetiredOwner && !env.replica.admissions.wasAdmitted(owner))
      return forgetRefusal('unknown', { member: owner });
    if (!env.replica.registers.isGone(owner) && isReachable(state, owner)) {
      return forgetRefusal('connected', { member: owner });
    }
    if (mustTryPlainForgetFirst(turn, owner, owners)) {
      return forgetRefusal('quorum-reachable', { member: owner });
    }
  }
  const unreachableMembers = censusParticipants(turn, owners).filter(
    (each) => !mayBeReachable(turn, each),
  );
  if (unreachableMembers.length === 0) return undefined;
  return forgetRefusal('census-incomplete', { members: unreachableMembers });
}

/** True if this node would be the only remaining member, so that no other could confirm its register. */
export function isLastMember(turn: Turn, owners: readonly MemberId[]): boolean {
  return censusParticipants(turn, owners).every((member) => member === turn.state.member);
}

/**
 * True if the operator must try a plain `forget` of this owner before a force-forget.
 *
 * It is false on a node that has not booted, which refuses a plain `forget`. It is also false on a node that needs the
 * census to restore its own quorum, unless the owner went silent only a moment ago.
 */
function mustTryPlainForgetFirst(
  turn: Turn,
  owner: MemberId,
  owners: readonly MemberId[],
): boolean {
  if (!turn.state.booted || !canBeForgotten(turn, owner)) return false;
  return !hasLostQuorum(turn, owners) || hasRecentlyTimedOut(turn, owner);
}

/**
 * True while a quorum of the owner's guardians seems to be left, so that an ordinary forget can seal its register. Some
 * guardians may have stopped voting, or may never have been seeded. Only a failed `forget` reveals that.
 */
export function canBeForgotten(turn: NodeContext & NodeWithClock, owner: MemberId): boolean {
  if (hasRecoveryFailed(turn.state, owner) || turn.env.replica.registers.isGone(owner))
    return false;
  return seemsToHaveQuorum(turn, owner);
}

/**
 * True if a departed, unreachable member still owns space in the view, or this node's outbox has a grant to it. A
 * census treats such a member as if its register had never been sealed.
 */
export function hasLeftoverSpace({ state, env }: NodeContext, member: MemberId): boolean {
  const { registers, view } = env.replica;
  if (!registers.isGone(member) || isReachable(state, member)) return false;
  const hasPendingGrant = estateOf(state).outbox.some(({ to }) => to === member);
  return hasPendingGrant || [...view.ownedBy(member)].some(({ disputed }) => !disputed);
}

/** True if a departed member has leftover space that only a census can reclaim. */
export function hasSpaceNeedingCensus(
  turn: NodeContext & NodeWithClock,
  member: MemberId,
): boolean {
  if (!hasLeftoverSpace(turn, member)) return false;
  const { state, env } = turn;
  const { registers } = env.replica;
  // The heir of a force-forgotten member reclaims leftover space automatically, so that space is stranded only if the
  // heir has departed or is unreachable too.
  const heir = registers.overridden.get(member)?.heir;
  if (heir !== undefined) return registers.isGone(heir) || !seemsAlive(turn, heir);
  if (hasGrantToRetired(turn, member)) return true;
  if (hasAbandonedGrant(turn, member)) return true;
  const { pauseMs = 0 } = state.recoveries.get(member) ?? state.forwardedRequests.get(member) ?? {};
  const isStalled = pauseMs >= maxBackoffMs(turn) || hasRecoveryFailed(state, member);
  return isStalled || !seemsToHaveQuorum(turn, member);
}

/**
 * True if this node's copy of the donor's register has a grant to a retired member, and the view still assigns that
 * space to the donor. Guardians cannot settle such a grant, because the recipient's register is deleted.
 */
function hasGrantToRetired({ state, env }: NodeContext, donor: MemberId): boolean {
  const { replica } = env;
  const outbox = latestAcceptor(state, donor)?.record.accepted?.cell.value.outbox ?? [];
  return outbox.some(
    ({ to, record: { body } }) =>
      isRetired(replica, to) && replica.view.lookup(body.pool, body.prefix)?.owner === donor,
  );
}

/**
 * True if the view assigns a departed member space that its register never accepted, and no donor will take it back. A
 * donor publishes the grant first and the take-back later, and may be force-forgotten in between.
 */
function hasAbandonedGrant({ state, env }: NodeContext, recipient: MemberId): boolean {
  const { replica } = env;
  const estate = latestAcceptor(state, recipient)?.record.accepted?.cell.value;
  if (!estate?.sealed || estate.outbox.length > 0) return false;
  const pieces = [...replica.view.ownedBy(recipient)];
  // A checkpoint drops the donor's name. It seldom falls between the two records, so such a grant counts as abandoned.
  const isDonorUnknown = pieces.some((piece) => replica.view.isOld(piece));
  if (isDonorUnknown && replica.checkpoint?.base.ended.has(recipient)) return true;
  const records = new Set(pieces.map(({ record }) => record));
  return [...replica.registers.overridden.keys()]
    .flatMap((donor) => replica.recordsBy(donor))
    .map((id) => replica.get(id))
    .some((entry) => entry?.type === 'ownership' && records.has(recordId(entry.body)));
}

/** True once recovery through the member's guardians has failed here, or a census has ended that recovery. */
function hasRecoveryFailed(state: NodeState, member: MemberId): boolean {
  // Treat the longest retry pause as a failure: the guardians were asked many times, and did not answer.
  const pauseMs = state.recoveries.get(member)?.proposing.pauseMs ?? 0;
  const hasFailed = state.failedForgets.has(member) || pauseMs >= state.tuning.registerMaxMs;
  return hasFailed || isBarredByCensus(state, member);
}

/** True if the owner's guardians are known, and those that are not absent form a quorum. */
export function seemsToHaveQuorum(
  turn: NodeContext & NodeWithClock,
  owner: MemberId,
  isAbsent: (member: MemberId) => boolean = (member) => !seemsAlive(turn, member),
): boolean {
  const { state, env } = turn;
  const set = env.replica.registers.latest(owner) ?? latestAcceptor(state, owner)?.record.set;
  if (set === undefined) return false;
  return set.members.filter(({ member }) => !isAbsent(member)).length >= quorumOf(set);
}

/** The members that must answer a census, including this node. */
export function censusParticipants(turn: Turn, owners: readonly MemberId[]): readonly MemberId[] {
  return knownMembers(turn).filter((member) => !owners.includes(member));
}

/** True if authorities signed orders for `heir` to force-forget all these members. */
export function hasValidOrders(
  { state, env }: Turn,
  heir: MemberId,
  owners: readonly MemberId[],
  orders: readonly GiveUpOrder[],
): boolean {
  const trust = { authorities: env.replica.admissions.authorities.ever, verify: env.verify };
  const membersInOrders = new Set(orders.map(({ member }) => member));
  return (
    orders.length > 0 &&
    owners.every((owner) => membersInOrders.has(owner)) &&
    orders.every((each) => each.heir === heir && isGiveUpOrdered(state.network, trust, each))
  );
}

/**
 * The order to force-forget this member. Throws if it is missing, which is a bug: a census starts only with all orders.
 */
export function orderFor(orders: readonly GiveUpOrder[], owner: MemberId): GiveUpOrder {
  const order = orders.find(({ member }) => member === owner);
  if (order === undefined) throw new Error(`there is no order to force-forget ${owner}`);
  return order;
}

/**
 * A census may take `timeoutPerMemberMs` per member, and at least `minTimeoutMs`. The limit grows with the cluster, because the heir in
 * a large cluster dials every member in each round.
 */
const minTimeoutMs = 45_000;
const timeoutPerMemberMs = 250;

/** A census fails if a member has not answered after this many milliseconds. */
export function censusTimeoutMs({ env }: NodeContext): number {
  return Math.max(minTimeoutMs, timeoutPerMemberMs * env.replica.present.size);
}

/**
 * After answering a census, this node refuses the census of any other heir for this many milliseconds. The first census
 * has ended by then, so two censuses never overlap.
 */
export function minCensusGapMs(turn: NodeContext): number {
  return (censusTimeoutMs(turn) * 4) / 3;
}

/** True while this node runs a census, or would refuse another because it has just answered one. */
export function isCensusRunning(turn: NodeContext & NodeWithClock): boolean {
  const { taken, answered } = turn.state.censuses;
  if (taken !== undefined) return true;
  return answered !== undefined && turn.env.nowMs - answered.sinceMs < minCensusGapMs(turn);
}
