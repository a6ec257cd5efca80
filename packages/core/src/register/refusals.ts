/** How a proposer handles refusals: it sends the missing data, raises its ballot, or reports the register as frozen. */
import type { Guardian } from '../estate/types.ts';
import { isEquivocation } from './acceptorAnswers.ts';
import { capReportedCounter, sameBallot } from './ballot.ts';
import type { Rules } from './cell.ts';
import type { Answer, Equivocation } from './messages.ts';
import type { ProposerEffect, ProposerState, ProposerStep } from './proposerState.ts';
import { guardianKey, isGuardian, quorumOf } from './quorum.ts';
import { buildAcceptRequest, finishGoal, noEffects, prepare, wholeCellBody } from './rounds.ts';

type Refusal<V, C> = Extract<Answer<V, C>, { type: 'refused' }>;

/**
 * True if the guardian has already promised or voted in this round. A further answer is late, or comes from a clone.
 * Replying to both the guardian and its clone would double the messages with each exchange.
 */
export function hasAnswered<V, C>({ phase }: ProposerState<V, C>, guardian: Guardian): boolean {
  const key = guardianKey(guardian);
  if (phase.kind === 'preparing') return phase.promises[key] !== undefined;
  return phase.kind === 'accepting' && phase.votes[key] !== undefined;
}

/** Handles a guardian's refusal of the current prepare or accept request. */
export function onRefused<V, C>(
  rules: Rules<V, C>,
  state: ProposerState<V, C>,
  answer: Refusal<V, C>,
): ProposerStep<V, C> {
  const { phase, owner, set, seed } = state;
  if (!isForCurrentRound(phase, answer)) return noEffects(state);
  const { because, guardian, promised } = answer;
  const send = (message: ProposerEffect<V, C>['message']): ProposerStep<V, C> => ({
    state,
    effects: [{ type: 'send', to: guardian.member, message }],
  });
  if (isMissingData(because) && hasAnswered(state, guardian)) return noEffects(state);
  const key = guardianKey(guardian);
  if (because === 'lacks' && phase.kind === 'accepting') {
    return send(buildAcceptRequest(rules, state, phase, wholeCellBody(phase)));
  }
  if (because === 'unseeded' && seed !== undefined && isGuardian(set, guardian)) {
    if (state.helped?.[key] !== undefined) return noEffects(state);
    const step = send({ owner, epoch: set.epoch, type: 'seed', seed });
    return { ...step, state: withSeedProgress(state, key, 'seeded') };
  }
  if (because !== 'promised' && because !== 'nonce') return noEffects(state);
  if (promised.proposer === state.member && promised.bootNonce === state.bootNonce) {
    return noEffects(state);
  }
  return onOutbid(rules, state, key, promised.counter);
}

/**
 * Notes that a guardian was sent the seed, or the request again. This prevents an endless exchange with a clone of the
 * guardian that stays unseeded.
 */
export function withSeedProgress<V, C>(
  state: ProposerState<V, C>,
  key: string,
  progress: 'seeded' | 'asked',
): ProposerState<V, C> {
  return { ...state, helped: { ...state.helped, [key]: progress } };
}

function isMissingData(because: Refusal<unknown, unknown>['because']): boolean {
  return because === 'lacks' || because === 'unseeded';
}

function isForCurrentRound<V, C>(
  phase: ProposerState<V, C>['phase'],
  { of, ballot }: Refusal<V, C>,
): boolean {
  if (phase.kind === 'preparing') return of === 'prepare' && sameBallot(phase.ballot, ballot);
  return phase.kind === 'accepting' && of === 'accept' && sameBallot(phase.held.ballot, ballot);
}

/**
 * Handles a guardian that refused in favour of another proposer. Once a quorum is impossible, the proposer retries with
 * a higher ballot: immediately the first time, and later after a timeout.
 *
 * A counter that two guardians have reached is adopted without the cap of `capReportedCounter`. Otherwise a Byzantine guardian
 * could raise the counters a thousand times, and the owner would need hours to catch up.
 */
function onOutbid<V, C>(
  rules: Rules<V, C>,
  state: ProposerState<V, C>,
  key: string,
  counter: number,
): ProposerStep<V, C> {
  const { phase, set } = state;
  if (phase.kind !== 'preparing' && phase.kind !== 'accepting') return noEffects(state);
  if (phase.outbid.includes(key)) return noEffects(state);
  const outbiddingGuardianKeys = [...phase.outbid, key];
  const reportedCounters = [...(phase.named ?? []), counter].sort((one, other) => other - one);
  const highestCounter = Math.max(
    state.highest,
    capReportedCounter(state.highest, counter),
    reportedCounters[1] ?? 0,
  );
  const next = {
    ...state,
    highest: highestCounter,
    phase: { ...phase, outbid: outbiddingGuardianKeys, named: reportedCounters },
  };
  if (outbiddingGuardianKeys.length <= set.members.length - quorumOf(set)) return noEffects(next);
  if (state.tries > 0) return noEffects({ ...next, phase: { kind: 'waiting' } });
  return prepare(rules, { ...next, tries: 1 });
}

/** If the proof of the owner's equivocation is valid, sends it to every guardian and ends the goal as `frozen`. */
export function onFrozen<V, C>(
  rules: Rules<V, C>,
  state: ProposerState<V, C>,
  proof: Equivocation,
): ProposerStep<V, C> {
  const { owner, set } = state;
  const { epoch } = set;
  if (!isEquivocation(rules, owner, epoch, proof)) return noEffects(state);
  const message = { owner, epoch, type: 'freeze' as const, proof };
  const effects = set.members.map(({ member }) => ({ type: 'send' as const, to: member, message }));
  const { standing: _, ...resetState } = state;
  return { ...finishGoal(resetState, { kind: 'frozen', proof }), effects };
}
