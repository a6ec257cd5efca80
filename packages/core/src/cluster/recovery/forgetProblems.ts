/** Why a member is not forgotten though an operator wants it: in words, with what it means and what to do. */

import type { MemberId } from '../../crypto/types.ts';
import { notForgotten, type RefusalArguments } from '../../diagnostics/index.ts';
import { isOrdered, type Order } from '../../entries/order.ts';
import { isOwnSealed, isReachable, mayCome } from '../members/index.ts';
import { canTake, guardiansOf } from '../register/index.ts';
import type { ReadOnly, RecoveryCase, Turn } from '../state/index.ts';

type Causes = RefusalArguments['refused'];

/** Why a `forget` failed. Decisions read only `cause`, which is absent if the guardians merely did not answer or agree. */
export interface ForgetRefusal {
  readonly cause?: string;
  readonly message: string;
}

/** A cause with its message from the catalogue. */
export function forgetRefusal<Cause extends keyof Causes>(
  cause: Cause,
  args: Causes[Cause],
): ForgetRefusal {
  return { cause, message: notForgotten(cause, args) };
}

const objections: ReadonlySet<string> = new Set<keyof Causes>([
  'still-running',
  'connected',
  'not-operator',
  'starting',
  'durable',
  'quarantined',
]);

/** True if a `forget` was refused because the member runs, or because of who asked or was asked. A force-forget is no remedy for that. */
export function isObjection({ cause }: ForgetRefusal): boolean {
  return cause !== undefined && objections.has(cause);
}

/** What speaks against a forget before anybody is asked. */
export function forgetProblem(turn: Turn, member: MemberId): ForgetRefusal | undefined {
  const { state, env } = turn;
  if (member === state.member) return forgetRefusal('self', {});
  // One that never said a word of itself may have been given space all the same.
  if (!env.replica.admissions.wasAdmitted(member)) return forgetRefusal('unknown', { member });
  if (isOwnSealed(turn)) return forgetRefusal('ended', {});
  if (!state.booted) return forgetRefusal('starting', {});
  if (state.quarantined) return forgetRefusal('quarantined', {});
  if (isReachable(state, member)) {
    return forgetRefusal('connected', { member });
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
export function sealProblem(turn: Turn, recovery: RecoveryCase): ForgetRefusal | undefined {
  if (isOwnSealed(turn)) return forgetRefusal('ended', {});
  if (isReachable(turn.state, recovery.owner)) {
    return forgetRefusal('connected', { member: recovery.owner });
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
export function unordered({ env }: Turn, owner: MemberId): ForgetRefusal {
  const { admissions, registers } = env.replica;
  const operators = admissions
    .members()
    .filter(
      (member) => member !== owner && admissions.mayOrder(member) && !registers.isGone(member),
    );
  return forgetRefusal('not-operator', { operators });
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
export function heardReason(
  recovery: Pick<ReadOnly<RecoveryCase>, 'owner' | 'hearing'>,
): ForgetRefusal {
  return forgetRefusal('still-running', { member: recovery.owner, seenBy: hearers(recovery) });
}
