/**
 * A proposer of one register (CASPaxos, arXiv 1802.07000), as a state machine over plain data.
 *
 * Guarantees: every proposal derives from the highest accepted cell in a quorum's promises. One ballot carries one
 * cell. Each guardian's answer counts once, and only if that guardian sent it. One goal is in progress at a time. A
 * write takes one round if a quorum has already promised its ballot (`standing`).
 */

import type { MemberId } from '../crypto/types.ts';
import type { GuardianSet } from '../estate/types.ts';
import { sameBallot } from './ballot.ts';
import type { Rules } from './cell.ts';
import { isNextEpoch, proposeWithoutPrepare } from './decideFrom.ts';
import type { Answer } from './messages.ts';
import { finishPrepare, onPromise } from './promises.ts';
import type { Goal, ProposerInput, ProposerState, ProposerStep, Seen } from './proposerState.ts';
import { guardianKey, mayPropose, quorumOf } from './quorum.ts';
import { hasAnswered, onFrozen, onRefused, withSeedProgress } from './refusals.ts';
import {
  finishGoal,
  noEffects,
  onDecided,
  phaseRecipients,
  prepare,
  sendRequests,
} from './rounds.ts';

/**
 * Retries after which a proposer abandons a goal. The owner never abandons a read or a write: the write may already be
 * decided, and without a quorum it can do nothing else. A change of guardians is abandoned only while enlisting.
 */
export const patience = 6;

/**
 * Retries for which a guardian waits for more promises when it alone reports a cell that it proposed. The missing
 * promises could show that the cell was decided.
 *
 * Example: A, B and C of four guardians decide A's proposal X, and A restarts. C is rolled back, and one answer from B
 * is lost. Without waiting for B, A cannot tell whether any other guardian accepted X.
 */
export const lonePatience = 3;

const triesBeforeBallotBoost = 3;
const ownerBallotBoost = 1_024;

type AnswerOf<V, C, T> = Extract<Answer<V, C>, { type: T }>;

/**
 * Creates an idle proposer for the last known guardian set. `highest` is the highest known ballot counter. `seen` is
 * the evidence that an earlier proposer of this member collected from the same set.
 *
 * Each proposer of a register needs a fresh `bootNonce`, also after a restart. Otherwise two would share ballots.
 */
export function openProposer<V, C>(
  owner: MemberId,
  member: MemberId,
  bootNonce: string,
  set: GuardianSet,
  highest = 0,
  seen?: Seen<V>,
): ProposerState<V, C> {
  const evidence = seen === undefined ? {} : { seen };
  return { owner, member, bootNonce, set, highest, phase: { kind: 'idle' }, tries: 0, ...evidence };
}

/** Starts a read, a write or a change of guardians. Throws if another goal is in progress, which is a bug. */
export function propose<V, C>(
  rules: Rules<V, C>,
  state: ProposerState<V, C>,
  goal: Goal<C>,
): ProposerStep<V, C> {
  if (state.goal !== undefined) throw new Error('register: a goal is in work');
  const stateWithGoal = { ...state, goal, tries: 0 };
  if (goal.kind === 'move' && isNextEpoch(stateWithGoal, goal)) {
    return sendRequests(rules, {
      ...stateWithGoal,
      phase: { kind: 'enlisting', next: goal.next, ready: [] },
    });
  }
  return proposeOrPrepare(rules, stateWithGoal);
}

function proposeOrPrepare<V, C>(
  rules: Rules<V, C>,
  state: ProposerState<V, C>,
): ProposerStep<V, C> {
  return proposeWithoutPrepare(rules, state) ?? prepare(rules, state);
}

/** Applies one input to a proposer. Late, unrelated and duplicate answers change nothing. */
export function proposerStep<V, C>(
  rules: Rules<V, C>,
  state: ProposerState<V, C>,
  input: ProposerInput<V, C>,
): ProposerStep<V, C> {
  if (input.type === 'timeout') return onTimeout(rules, state);
  const { from, answer } = input;
  const isExpected = answer.owner === state.owner && answer.guardian.member === from;
  if (state.goal === undefined || !isExpected) return noEffects(state);
  if (answer.epoch !== epochOf(state)) return noEffects(state);
  if (!phaseRecipients(state).some((each) => guardianKey(each) === guardianKey(answer.guardian))) {
    return noEffects(state);
  }
  switch (answer.type) {
    case 'ready':
      return onGuardianReady(rules, state, answer);
    case 'promise':
      return onPromise(rules, state, answer);
    case 'accepted':
      return onAccepted(rules, state, answer);
    case 'seeded':
      return onSeeded(rules, state, answer);
    case 'refused':
      return onRefused(rules, state, answer);
    case 'frozen':
      return onFrozen(rules, state, answer.proof);
  }
}

/** The epoch of the current phase's messages. */
function epochOf<V, C>({ phase, set }: ProposerState<V, C>): number {
  return phase.kind === 'enlisting' ? phase.next.epoch : set.epoch;
}

function onGuardianReady<V, C>(
  rules: Rules<V, C>,
  state: ProposerState<V, C>,
  { guardian }: AnswerOf<V, C, 'ready'>,
): ProposerStep<V, C> {
  const { phase } = state;
  const key = guardianKey(guardian);
  if (phase.kind !== 'enlisting' || phase.ready.includes(key)) return noEffects(state);
  const readyGuardianKeys = [...phase.ready, key];
  const stateWithReadyGuardian = { ...state, phase: { ...phase, ready: readyGuardianKeys } };
  const { next } = phase;
  if (readyGuardianKeys.length < next.members.length) return noEffects(stateWithReadyGuardian);
  return proposeOrPrepare(rules, {
    ...stateWithReadyGuardian,
    goal: { kind: 'move', next, ready: true },
  });
}

function onAccepted<V, C>(
  rules: Rules<V, C>,
  state: ProposerState<V, C>,
  { guardian, ballot, digest, signature }: AnswerOf<V, C, 'accepted'>,
): ProposerStep<V, C> {
  const { phase, owner, set } = state;
  if (phase.kind !== 'accepting' || !sameBallot(phase.held.ballot, ballot)) return noEffects(state);
  const key = guardianKey(guardian);
  if (phase.held.digest !== digest) return noEffects(state);
  const { epoch } = set;
  const statement = { kind: 'vote' as const, owner, epoch, ballot, digest, guardian };
  if (!rules.verify(guardian.member, statement, signature)) return noEffects(state);
  const nextPhase = { ...phase, votes: { ...phase.votes, [key]: { guardian, signature } } };
  const next = { ...state, phase: nextPhase };
  if (Object.keys(nextPhase.votes).length < quorumOf(set)) return noEffects(next);
  return onDecided(rules, next, nextPhase);
}

function onSeeded<V, C>(
  rules: Rules<V, C>,
  state: ProposerState<V, C>,
  { guardian }: AnswerOf<V, C, 'seeded'>,
): ProposerStep<V, C> {
  const { phase, set } = state;
  const key = guardianKey(guardian);
  if (phase.kind !== 'seeding') {
    if (hasAnswered(state, guardian) || state.helped?.[key] !== 'seeded') return noEffects(state);
    return sendRequests(rules, withSeedProgress(state, key, 'asked'), [guardian]);
  }
  if (phase.seeded.includes(key)) return noEffects(state);
  const seeded = [...phase.seeded, key];
  const next = { ...state, phase: { ...phase, seeded } };
  if (seeded.length < quorumOf(set)) return noEffects(next);
  if (mayPropose(state.owner, [set], state.member)) return prepare(rules, next);
  // End the goal, because this member may not propose to the new guardians, and so cannot learn what they have decided.
  return finishGoal(next, {
    kind: 'unreachable',
    reason: 'the register has moved to other guardians',
  });
}

function onTimeout<V, C>(rules: Rules<V, C>, state: ProposerState<V, C>): ProposerStep<V, C> {
  const { phase, goal } = state;
  if (goal === undefined) return noEffects(state);
  if (state.tries >= lonePatience) {
    const stepAfterTimeout = finishPrepare(rules, state, true);
    if (stepAfterTimeout.state !== state) return stepAfterTimeout;
  }
  const { helped: _, ...retryState } = state;
  const { standing: __, ...resetState } = retryState;
  const tries = state.tries + 1;
  if (tries > patience && mayAbandonGoal(state))
    return finishGoal(resetState, { kind: 'unreachable', reason: failureReason(state) });
  const next = { ...retryState, tries };
  const isOutbid = 'outbid' in phase && phase.outbid.length > 0;
  return phase.kind === 'waiting' || isOutbid
    ? prepare(rules, withBallotBoost(next))
    : sendRequests(rules, next);
}

/**
 * Raises an owner's ballot counter by a wide margin after it has lost several rounds. Guardians that read the register
 * raise the counter while the owner backs off. The owner's backoff only grows, so without the margin it would lose
 * every round.
 */
function withBallotBoost<V, C>(state: ProposerState<V, C>): ProposerState<V, C> {
  const isStarved = state.member === state.owner && state.tries > triesBeforeBallotBoost;
  return isStarved ? { ...state, highest: state.highest + ownerBallotBoost } : state;
}

function mayAbandonGoal<V, C>({ goal, phase, member, owner }: ProposerState<V, C>): boolean {
  if (goal?.kind === 'move') return phase.kind === 'enlisting';
  return member !== owner;
}

function failureReason<V, C>({ set, phase, owner }: ProposerState<V, C>): string {
  const registerText = `the register of ${owner} (epoch ${set.epoch})`;
  if (phase.kind === 'waiting') return `other hosts keep writing to ${registerText}`;
  if (phase.kind === 'enlisting')
    return `not all of the next guardians of ${registerText} answered`;
  return `fewer than ${quorumOf(set)} of ${set.members.length} guardians of ${registerText} answered`;
}
