/**
 * Which guardians count as lost. This affects only timing: a reconfiguration is safe at any time, and takes space from
 * no member.
 *
 * Guarantees: a node without a quorum finds no guardian unreachable, so a minority starts no reconfiguration; a member
 * whose link flaps causes only a few in each reclaim delay.
 */
import type { MemberId } from '../../crypto/types.ts';
import type { Guardian, GuardianSet } from '../../estate/index.ts';
import { quorumOf, silentHeartbeats } from '../../register/index.ts';
import {
  awaitsOperator,
  isReachable,
  isUnreachableFor,
  redialMs,
  unreachableMs,
} from '../members/index.ts';
import { sliceOf, type Turn } from '../state/index.ts';
import { isStoppedNewcomer } from './newcomers.ts';

/** True for a member that this node has failed to reach for three heartbeats, or whose votes wait for an operator. */
export function isUnreachable(turn: Turn, member: MemberId): boolean {
  return isUnreachableFor(turn, member, silentHeartbeats) || awaitsOperator(turn.state, member);
}

/** True for a member that this node has failed to reach for the reclaim delay. A stopped newcomer counts at once. */
export function isLongUnreachable(turn: Turn, member: MemberId): boolean {
  return (
    unreachableMs(turn, member) >= turn.state.tuning.reclaimMs || isStoppedNewcomer(turn, member)
  );
}

/**
 * True for a member that has departed, is revoked, or was unreachable for the reclaim delay. Such a guardian is removed
 * even if that leaves fewer guardians.
 */
export function isDepartedOrLongAbsent(turn: Turn, member: MemberId): boolean {
  const { registers, admissions } = turn.env.replica;
  return (
    registers.isGone(member) || !admissions.isAdmitted(member) || isLongUnreachable(turn, member)
  );
}

/**
 * True among peers of `openRanges` if one of these guardians has left, and runs only until it is replaced. Unreachable
 * guardians are then replaced with it, because every guardian of the next epoch must enlist.
 */
export function hasLeavingRangeGuardian(
  { state, env }: Turn,
  guardians: readonly Guardian[],
): boolean {
  if (state.offline?.chosen === undefined) return false;
  return guardians.some(
    ({ member }) => env.replica.registers.isGone(member) && isReachable(state, member),
  );
}

/**
 * The unreachable guardians of this node. None until a quorum has been connected for a while: after a partition they
 * return one by one.
 */
export function unreachableGuardians(turn: Turn, set: GuardianSet): readonly MemberId[] {
  const { state, env } = turn;
  const members = set.members.map(({ member }) => member);
  const sinceMs = env.nowMs - Math.min(redialMs, state.tuning.heartbeatMs);
  const stableGuardians = members.filter((member) => {
    if (awaitsOperator(state, member)) return false;
    const { connected = false, connectedAtMs = 0 } = state.peers.get(member) ?? {};
    return member === state.member || (connected && connectedAtMs <= sinceMs);
  });
  if (stableGuardians.length < quorumOf(set)) return [];
  return members.filter((member) => isUnreachable(turn, member));
}

/** Remembers for two reclaim delays which of the `lost` guardians are not in the `next` set. */
export function recordReplacedGuardians(
  { state, env }: Turn,
  lost: readonly MemberId[],
  next: readonly Guardian[],
): void {
  const { register } = sliceOf(state, 'register');
  register.replaced ??= new Map();
  const { replaced } = register;
  for (const [member, { atMs }] of replaced) {
    if (env.nowMs - atMs >= 2 * state.tuning.reclaimMs) replaced.delete(member);
  }
  for (const member of lost) {
    if (next.some((each) => each.member === member)) continue;
    replaced.set(member, { atMs: env.nowMs, isRepeated: replaced.has(member) });
  }
}

/**
 * Filters out candidates that were repeatedly replaced as unreachable guardians, unless fewer than `minCount` would
 * remain. The exclusion lasts for one reclaim delay.
 */
export function withoutFlappingCandidates<G extends Guardian>(
  { state, env }: Turn,
  candidates: readonly G[],
  minCount: number,
): readonly G[] {
  const stable = candidates.filter(({ member }) => {
    const last = state.register.replaced?.get(member);
    return last?.isRepeated !== true || env.nowMs - last.atMs >= state.tuning.reclaimMs;
  });
  return stable.length >= minCount ? stable : candidates;
}
