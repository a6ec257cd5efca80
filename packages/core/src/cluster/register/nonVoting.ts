/**
 * Tracks guardians that answer but no longer vote on this node's register, because their disk was rolled back. They
 * either refuse to vote, or have no copy of the register. Such a guardian counts as dead for this epoch. In the next
 * epoch it starts from the value that the other guardians decided. If it detects its rollback while it is being
 * enlisted for the next epoch, it never votes in that epoch. The owner then begins that epoch without it, even with
 * unchanged guardians, and enlists it for the following one.
 */
import type { Estate, Guardian, GuardianSet } from '../../estate/index.ts';
import {
  type Answer,
  guardianKey,
  isGuardian,
  patience,
  silentHeartbeats,
} from '../../register/index.ts';
import type { GoalOutcome } from '../proposing/index.ts';
import { type NodeState, type ProposerWithTimer, sliceOf, type Turn } from '../state/index.ts';

/**
 * Records whether the answering guardian still votes. The caller has checked that the answer came from the guardian
 * that it names.
 */
export function recordVotingStatus(
  { state, env }: Turn,
  set: GuardianSet,
  answer: Answer<Estate>,
): void {
  const { abstaining, declined } = sliceOf(state, 'register').register;
  const { guardian, epoch } = answer;
  const key = guardianKey(guardian);
  const isNextEpoch =
    epoch === set.epoch + 1 && env.replica.members.get(guardian.member)?.store === guardian.store;
  if (isNextEpoch && answer.type === 'refused' && answer.because === 'abstains')
    declined.set(key, Number.POSITIVE_INFINITY);
  if (epoch !== set.epoch || !isGuardian(set, guardian)) return;
  const hasStoppedVoting =
    answer.type === 'refused' && (answer.because === 'abstains' || answer.because === 'unseeded');
  if (!hasStoppedVoting) abstaining.delete(key);
  else if (!abstaining.has(key)) abstaining.set(key, env.nowMs);
}

/**
 * If a reconfiguration failed because some new guardians did not confirm that they are ready, excludes those for the
 * reclaim delay. Otherwise one Byzantine or hung member could keep a joining node from ever getting guardians. A
 * member that got fewer than the usual tries may only be slow, and is excluded for one heartbeat.
 */
export function excludeUnreadyCandidates(
  { state, env }: Turn,
  { phase, tries }: ProposerWithTimer['proposer'],
  outcome: GoalOutcome,
): GoalOutcome {
  if (phase.kind !== 'enlisting' || outcome?.kind !== 'unreachable') return outcome;
  const { declined } = sliceOf(state, 'register').register;
  const untilMs =
    env.nowMs + (tries < patience ? state.tuning.heartbeatMs : state.tuning.reclaimMs);
  for (const key of phase.next.members.map(guardianKey)) {
    if (!phase.ready.includes(key)) declined.set(key, Math.max(untilMs, declined.get(key) ?? 0));
    // Stop excluding a member that has confirmed that it is ready to be a guardian. It would otherwise be retried only
    // together with members that never answer.
    else declined.delete(key);
  }
  return outcome;
}

/**
 * Returns the candidates for guardian, without those that refused to enlist or recently did not answer. If fewer than
 * `minCount` remain, it leaves out only those that refused.
 */
export function withoutDecliningCandidates<G extends Guardian>(
  { state, env }: Turn,
  candidates: readonly G[],
  minCount: number,
): readonly G[] {
  const { declined } = state.register;
  const candidatesEligibleAt = (ms: number): readonly G[] =>
    candidates.filter((each) => (declined.get(guardianKey(each)) ?? 0) <= ms);
  const eligibleCandidates = candidatesEligibleAt(env.nowMs);
  return eligibleCandidates.length < minCount
    ? candidatesEligibleAt(Number.MAX_VALUE)
    : eligibleCandidates;
}

/**
 * The guardians that have refused to vote for three heartbeats. The delay excuses one that was merely asked before it
 * was seeded.
 */
export function nonVotersIn(
  { register, tuning }: Pick<NodeState, 'register' | 'tuning'>,
  { members }: GuardianSet,
  nowMs: number,
): GuardianSet['members'] {
  const cutoffMs = nowMs - silentHeartbeats * tuning.heartbeatMs;
  return members.filter((each) => {
    const sinceMs = register.abstaining.get(guardianKey(each));
    return sinceMs !== undefined && sinceMs <= cutoffMs;
  });
}

/** True if a guardian in `set` has refused to vote for three heartbeats. */
export function hasNonVoter({ state, env }: Turn, set: GuardianSet): boolean {
  return nonVotersIn(state, set, env.nowMs).length > 0;
}

/**
 * True if this node should begin the next epoch with unchanged guardians, because a member will never vote in that epoch.
 * It does so once per reclaim delay, or a Byzantine member could cause endless reconfigurations by refusing each epoch.
 */
export function shouldSkipEpoch({ state, env }: Turn): boolean {
  const { declined, skippedEpochAtMs = Number.NEGATIVE_INFINITY } = state.register;
  if (env.nowMs - skippedEpochAtMs < state.tuning.reclaimMs) return false;
  return [...declined.values()].includes(Number.POSITIVE_INFINITY);
}

/** Makes all members candidates again, now that a new epoch has begun. */
export function clearDeclined(turn: Turn): void {
  const { register } = sliceOf(turn.state, 'register');
  if (shouldSkipEpoch(turn)) {
    register.skippedEpochAtMs = turn.env.nowMs;
    register.isSetStale = true;
  }
  register.declined.clear();
}
