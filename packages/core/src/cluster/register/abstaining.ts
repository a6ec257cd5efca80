/**
 * Guardians that live and answer, and do not keep this node's register any more, because their disk went back in time:
 * they abstain, or do not know that they were ever asked to keep it. For this epoch such a guardian is as good as dead. In
 * the next one it starts from what the others have decided. One that found out while it was asked to keep that next one keeps out
 * of it for good: another guardian takes its place there.
 */
import type { Estate, Guardian, GuardianSet } from '../../estate/index.ts';
import { type Answer, guardianKey, isGuardian, silentHeartbeats } from '../../register/index.ts';
import type { Ended } from '../proposing/index.ts';
import { type NodeState, type Proposing, sliceOf, type Turn } from '../state/index.ts';

/** Notes whether the guardian that answers still keeps the register. It speaks for itself alone: the caller has seen to that. */
export function noteAbstaining(
  { state, env }: Turn,
  set: GuardianSet,
  answer: Answer<Estate>,
): void {
  const { abstaining, declined } = sliceOf(state, 'register').register;
  const { guardian, epoch } = answer;
  const key = guardianKey(guardian);
  const isNext =
    epoch === set.epoch + 1 && env.replica.members.get(guardian.member)?.store === guardian.store;
  if (isNext && answer.type === 'refused' && answer.because === 'abstains')
    declined.set(key, Number.POSITIVE_INFINITY);
  if (epoch !== set.epoch || !isGuardian(set, guardian)) return;
  const abstains =
    answer.type === 'refused' && (answer.because === 'abstains' || answer.because === 'unseeded');
  if (!abstains) abstaining.delete(key);
  else if (!abstaining.has(key)) abstaining.set(key, env.nowMs);
}

/**
 * A change of guardians came to nothing because some of the next ones did not say that they are ready. For the reclaim delay others are
 * drawn: one that lies, or hangs, would else keep a newcomer from having guardians at all.
 */
export function noteUnready(
  { state, env }: Turn,
  phase: Proposing['proposer']['phase'],
  outcome: Ended,
): Ended {
  if (phase.kind !== 'enlisting' || outcome?.kind !== 'unreachable') return outcome;
  const { declined } = sliceOf(state, 'register').register;
  const untilMs = env.nowMs + state.tuning.reclaimMs;
  for (const key of phase.next.members.map(guardianKey)) {
    if (!phase.ready.includes(key)) declined.set(key, Math.max(untilMs, declined.get(key) ?? 0));
    // It answers again. If it stayed excluded, it could be retried only together with members that never answer.
    else declined.delete(key);
  }
  return outcome;
}

/**
 * Those of these candidates that may keep the next epoch. Where fewer than `least` would be left, those that only did not answer are
 * asked again.
 */
export function willing<G extends Guardian>(
  { state, env }: Turn,
  candidates: readonly G[],
  least: number,
): readonly G[] {
  const { declined } = state.register;
  const at = (ms: number): readonly G[] =>
    candidates.filter((each) => (declined.get(guardianKey(each)) ?? 0) <= ms);
  const all = at(env.nowMs);
  return all.length < least ? at(Number.MAX_VALUE) : all;
}

/**
 * Those of these guardians that have abstained for three heartbeats. One that was only asked a moment too early has not.
 */
export function abstainingOf(
  { register, tuning }: Pick<NodeState, 'register' | 'tuning'>,
  { members }: GuardianSet,
  nowMs: number,
): GuardianSet['members'] {
  const beforeMs = nowMs - silentHeartbeats * tuning.heartbeatMs;
  return members.filter((each) => {
    const sinceMs = register.abstaining.get(guardianKey(each));
    return sinceMs !== undefined && sinceMs <= beforeMs;
  });
}

/** True when there is one. */
export function hasAbstaining({ state, env }: Turn, set: GuardianSet): boolean {
  return abstainingOf(state, set, env.nowMs).length > 0;
}
