/** Why a member is not forgotten though an operator wants it: in words, with what it means and what to do. */

import type { MemberId } from '../../crypto/types.ts';
import { notForgotten } from '../../diagnostics/index.ts';
import { isOrdered, type Order } from '../../entries/order.ts';
import { isOwnSealed, isReachable, mayCome } from '../members/index.ts';
import { canTake, guardiansOf } from '../register/index.ts';
import type { ReadOnly, RecoveryCase, Turn } from '../state/index.ts';

/** What speaks against a forget before anybody is asked. */
export function forgetProblem(turn: Turn, member: MemberId): string | undefined {
  const { state, env } = turn;
  if (member === state.member) return notForgotten('self', {});
  // One that never said a word of itself may have been given space all the same.
  if (!env.replica.admissions.wasAdmitted(member)) return notForgotten('unknown', { member });
  if (isOwnSealed(turn)) return notForgotten('ended', {});
  if (!state.booted) return notForgotten('starting', {});
  if (state.quarantined) return notForgotten('quarantined', {});
  if (isReachable(state, member)) {
    return notForgotten('connected', { member });
  }
  return undefined;
}

/** Why this node must not be the one that takes what a member owns. Others could not have it either, once that was sealed for this node. */
export function whyNoHeir({ state, env }: Turn, owner: MemberId): string | undefined {
  if (canTake(state) || env.replica.registers.isGone(owner)) return undefined;
  const { quorum, members, reachable } = guardiansOf(state);
  const counts = { quorum, guardians: members.length, reachable };
  return notForgotten('no-heir', { member: owner, heir: state.member, ...counts });
}

/**
 * What speaks against it at the last moment, when the guardians have answered. One guardian that hears the owner is
 * enough: the owner lives.
 */
export function sealProblem(turn: Turn, recovery: RecoveryCase): string | undefined {
  if (isOwnSealed(turn)) return notForgotten('ended', {});
  if (isReachable(turn.state, recovery.owner)) {
    return notForgotten('connected', { member: recovery.owner });
  }
  return hearers(recovery).length > 0 ? heardReason(recovery) : undefined;
}

/**
 * Guardians in reach, or called a moment ago, that have not said within a heartbeat whether they hear the owner. A quorum may have answered
 * without them, and one that hears it is enough. What one said earlier does not count: say the owner was cut off from it,
 * and is back.
 */
export function unanswered(turn: Turn, recovery: RecoveryCase): readonly MemberId[] {
  const { state, env } = turn;
  const { hearing, proposing } = recovery;
  const guardians = proposing.proposer.set.members.map(({ member }) => member);
  return guardians.filter((member) => {
    const saidMs = hearing.get(member)?.atMs ?? Number.NEGATIVE_INFINITY;
    const isAwaited = isReachable(state, member) || mayCome(turn, member);
    return isAwaited && env.nowMs - saidMs >= state.tuning.heartbeatMs;
  });
}

/** Guardians vote for the end of a member only on the word of somebody who may give it. */
export function unordered({ env }: Turn, owner: MemberId): string {
  const { admissions, registers } = env.replica;
  const operators = admissions
    .members()
    .filter(
      (member) => member !== owner && admissions.mayOrder(member) && !registers.isGone(member),
    );
  return notForgotten('not-operator', { operators });
}

/** True with the word of somebody whom guardians believe. */
export function hasValidOrder(
  { state, env }: Turn,
  { owner, order }: { readonly owner: MemberId; readonly order?: Order | undefined },
): boolean {
  const { verify, replica } = env;
  return isOrdered(state.network, { verify, admissions: replica.admissions }, owner, order);
}

/** Guardians that say that they hear the owner. */
export function hearers({ hearing }: Pick<ReadOnly<RecoveryCase>, 'hearing'>): readonly MemberId[] {
  return [...hearing].flatMap(([member, { isHeard }]) => (isHeard ? [member] : [])).sort();
}

/** Says who hears the owner, and what the operator can do. */
export function heardReason(recovery: Pick<ReadOnly<RecoveryCase>, 'owner' | 'hearing'>): string {
  return notForgotten('still-running', { member: recovery.owner, seenBy: hearers(recovery) });
}
