/** When an operator may give members up by a census, and who must answer it. */

import type { MemberId } from '../../crypto/types.ts';
import { notForgotten } from '../../diagnostics/index.ts';
import type { GiveUpOrder } from '../../entries/order.ts';
import { isShut } from '../../estate/index.ts';
import { quorumOf } from '../../register/index.ts';
import { latestKept } from '../guarding/index.ts';
import { isInReach, isOwnSealed, isReachable, knownMembers, seemsAlive } from '../members/index.ts';
import { isStuck } from '../register/index.ts';
import type { Turn } from '../state/index.ts';
import { estateOf } from '../state/index.ts';
import { areOrdered } from './orders.ts';

/** Why these members cannot be given up now, in words. */
export function unsafeProblem(
  turn: Turn,
  owners: readonly MemberId[],
  orders: readonly GiveUpOrder[],
): string | undefined {
  const { state, env } = turn;
  if (!areOrdered(turn, state.member, owners, orders)) {
    return notForgotten('not-signed', {});
  }
  if (owners.includes(state.member)) return notForgotten('self', {});
  if (state.quarantined) return notForgotten('quarantined', {});
  if (isOwnSealed(turn)) return notForgotten('ended', {});
  if (state.censuses.taken !== undefined) return notForgotten('census-running', {});
  if (!state.booted && !isStuck(turn, owners) && !isLast(turn, owners)) {
    return notForgotten('starting', {});
  }
  for (const owner of owners) {
    if (!env.replica.admissions.wasAdmitted(owner))
      return notForgotten('unknown', { member: owner });
    if (!env.replica.registers.isGone(owner) && isReachable(state, owner)) {
      return notForgotten('connected', { member: owner });
    }
    if (canBeForgotten(turn, owner)) {
      return notForgotten('quorum-reachable', { member: owner });
    }
  }
  const absent = countedMembers(turn, owners).filter((each) => !isInReach(turn, each));
  if (absent.length === 0) return undefined;
  return notForgotten('census-incomplete', { members: absent });
}

/** True when no member would be left but this one: nobody could confirm its register then. */
export function isLast(turn: Turn, owners: readonly MemberId[]): boolean {
  return countedMembers(turn, owners).every((member) => member === turn.state.member);
}

/**
 * True while a quorum of the owner's guardians seems to be left, so that an ordinary forget can seal its register.
 * Some of them may abstain, or may never have been seeded: that shows only when the ordinary way was tried.
 */
function canBeForgotten(turn: Turn, owner: MemberId): boolean {
  const { state, env } = turn;
  // A long pause means that guardians were asked many times: they are connected, and do not answer as guardians.
  const pauseMs = state.recoveries.get(owner)?.proposing.pauseMs ?? 0;
  const hasFailed = state.failedForgets.has(owner) || pauseMs >= state.tuning.registerMaxMs;
  const isTried = hasFailed || isShut(estateOf(state), owner);
  if (isTried || env.replica.registers.isGone(owner)) return false;
  const set = env.replica.registers.latest(owner) ?? latestKept(state, owner)?.record.set;
  if (set === undefined) return false;
  return set.members.filter(({ member }) => seemsAlive(turn, member)).length >= quorumOf(set);
}

/** All that must answer, this node included. */
export function countedMembers(turn: Turn, owners: readonly MemberId[]): readonly MemberId[] {
  return knownMembers(turn).filter((member) => !owners.includes(member));
}
