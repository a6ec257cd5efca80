/**
 * One guardian's acceptor for one register and epoch, as a state machine around `handleRequest`.
 *
 * Guarantees: an answer is sent only after the record that it depends on is durable. One disk write is in flight at a
 * time, and requests queue behind it. A failed write changes nothing and produces no answer. Queued writes of the owner
 * share one disk write, so that a slow disk does not fall ever further behind.
 */

import type { MemberId } from '../crypto/types.ts';
import type { Change } from '../estate/changes.ts';
import type { Guardian, GuardianSet } from '../estate/types.ts';
import type { AcceptorDecision, AcceptorRecord } from './acceptorAnswers.ts';
import { seedBallot } from './ballot.ts';
import type { Cell, Rules } from './cell.ts';
import { handleRequest } from './handleRequest.ts';
import type { Answer, Ask } from './messages.ts';
import type { Ballot } from './types.ts';

/** Heartbeat intervals for which an owner's previous start must be silent before a guardian serves a new start. */
export const silentHeartbeats = 3;

/** Maximum number of requests queued behind a disk write. Further ones are dropped, and their senders retry. */
const maxQueuedRequests = 64;

interface AddressedAnswer<V, C> {
  readonly to: MemberId;
  readonly message: Answer<V, C>;
}

/** An acceptor's in-memory state. */
export interface AcceptorState<V, C> {
  /** The record that is durable on disk. */
  readonly record: AcceptorRecord<V, C>;
  /** The record being written, and the answers to send once it is durable. */
  readonly flight?: {
    readonly record: AcceptorRecord<V, C>;
    readonly answers: readonly AddressedAnswer<V, C>[];
  };
  readonly waiting: readonly { readonly from: MemberId; readonly ask: Ask<V, C> }[];
  /** A reason to stop voting that is not stored yet. It is stored before any queued request is handled. */
  readonly suspected?: string;
  /**
   * The boot nonce of the owner's current start, and for how many heartbeat intervals that start has been silent. This
   * is kept only in memory: it merely delays a new start of the owner, and safety does not depend on it.
   */
  readonly heard?: { readonly bootNonce: string; readonly silent: number };
}

/** An input to an acceptor's state machine. */
export type AcceptorInput<V, C> =
  | { readonly type: 'ask'; readonly from: MemberId; readonly ask: Ask<V, C> }
  | { readonly type: 'persisted' }
  | { readonly type: 'persistFailed' }
  /** A heartbeat from the owner arrived. */
  | { readonly type: 'heard'; readonly bootNonce: string }
  /** The owner stopped cleanly: its next start need not wait. */
  | { readonly type: 'left'; readonly bootNonce: string }
  /** One heartbeat interval went by. */
  | { readonly type: 'heartbeat' }
  /** This guardian must stop voting: it suspects a rollback, or a census is replacing the register's quorum. */
  | { readonly type: 'suspect'; readonly reason: string };

/**
 * An action that an acceptor requests. The caller performs the actions in order, and answers each `persist` with
 * `persisted` or `onPersistFailed`.
 */
export type AcceptorEffect<V, C> =
  | { readonly type: 'persist'; readonly record: AcceptorRecord<V, C> }
  | { readonly type: 'send'; readonly to: MemberId; readonly message: Answer<V, C> };

/** An acceptor's new state and effects after one input. */
export interface AcceptorStep<V, C> {
  readonly state: AcceptorState<V, C>;
  readonly effects: readonly AcceptorEffect<V, C>[];
}

/** Creates an acceptor from its stored record. */
export function openAcceptor<V, C>(record: AcceptorRecord<V, C>): AcceptorState<V, C> {
  return { record, waiting: [] };
}

/** The initial record of a guardian that is asked to serve a register in `set.epoch`. It has no value until seeded. */
export function enlistedRecord<V, C = Change>(
  owner: MemberId,
  guardian: Guardian,
  set: GuardianSet,
  previous: GuardianSet,
): AcceptorRecord<V, C> {
  return { owner, guardian, set, previous, ready: false, promised: seedBallot };
}

/**
 * The initial record of a register whose only guardian is its owner. The epoch is 1 for a new member, and higher if a
 * census returned the register to its owner.
 */
export function bornRecord<V, C>(
  rules: Rules<V, C>,
  owner: MemberId,
  guardian: Guardian,
  cell: Cell<V>,
  epoch = 1,
): AcceptorRecord<V, C> {
  const set: GuardianSet = { epoch, members: [guardian] };
  const digest = rules.digest(owner, set.epoch, cell);
  const accepted = { ballot: seedBallot, digest, signature: new Uint8Array(0), cell };
  return { owner, guardian, set, previous: set, ready: true, promised: seedBallot, accepted };
}

/** Applies one input to an acceptor. */
export function acceptorStep<V, C>(
  rules: Rules<V, C>,
  state: AcceptorState<V, C>,
  input: AcceptorInput<V, C>,
): AcceptorStep<V, C> {
  switch (input.type) {
    case 'ask': {
      if (state.waiting.length >= maxQueuedRequests) return noEffects(state);
      const { from, ask } = input;
      return processQueue(rules, { ...state, waiting: [...state.waiting, { from, ask }] }, []);
    }
    case 'persisted': {
      const { flight: pendingWrite, ...rest } = state;
      if (pendingWrite === undefined)
        throw new Error('acceptor: persisted without a persist in flight');
      const sends = pendingWrite.answers.map((each) => ({ type: 'send' as const, ...each }));
      return processQueue(rules, { ...rest, record: pendingWrite.record }, sends);
    }
    case 'persistFailed': {
      const { flight: pendingWrite, ...rest } = state;
      if (pendingWrite === undefined)
        throw new Error('acceptor: a failure without a persist in flight');
      if (pendingWrite.record.abstains === rest.record.abstains)
        return processQueue(rules, rest, []);
      return noEffects({ ...rest, suspected: pendingWrite.record.abstains as string, waiting: [] });
    }
    case 'suspect': {
      const { flight: pendingWrite } = state;
      const withoutAnswers =
        pendingWrite === undefined ? state : { ...state, flight: { ...pendingWrite, answers: [] } };
      return processQueue(rules, { ...withoutAnswers, suspected: input.reason }, []);
    }
    default:
      return noEffects(trackOwnerLiveness(state, input));
  }
}

type LivenessInput = Extract<AcceptorInput<never, never>, { type: 'heard' | 'left' | 'heartbeat' }>;

function trackOwnerLiveness<V, C>(
  state: AcceptorState<V, C>,
  input: LivenessInput,
): AcceptorState<V, C> {
  const { heard } = state;
  switch (input.type) {
    case 'heartbeat':
      return heard === undefined
        ? state
        : { ...state, heard: { ...heard, silent: heard.silent + 1 } };
    case 'left': {
      const { heard: _, ...rest } = state;
      return heard?.bootNonce === input.bootNonce ? rest : state;
    }
    case 'heard': {
      const isOtherStart = heard !== undefined && heard.bootNonce !== input.bootNonce;
      if (isOtherStart && heard.silent < silentHeartbeats) return state;
      return { ...state, heard: { bootNonce: input.bootNonce, silent: 0 } };
    }
  }
}

/** Handles queued requests until one needs a disk write. */
function processQueue<V, C>(
  rules: Rules<V, C>,
  initial: AcceptorState<V, C>,
  sends: readonly AcceptorEffect<V, C>[],
): AcceptorStep<V, C> {
  let state = initial;
  const effects = [...sends];
  while (state.flight === undefined) {
    if (state.suspected !== undefined) return stopVoting(state, state.suspected, effects);
    const [first] = state.waiting;
    if (first === undefined) break;
    const { record, answer, waiting } = decideFirstQueuedRequest(rules, state, first);
    const answers = answer === undefined ? [] : [{ to: first.from, message: answer }];
    state = { ...state, waiting };
    if (record === state.record) {
      for (const each of answers) effects.push({ type: 'send', ...each });
    } else {
      state = { ...state, flight: { record, answers } };
      effects.push({ type: 'persist', record });
    }
  }
  return { state, effects };
}

type Request<V, C> = AcceptorState<V, C>['waiting'][number];

/**
 * Decides on the first queued request. If that is a write of the owner, each acceptable write that follows supersedes
 * it. Only the last gets a vote, as if the earlier ones had been lost and the owner had sent the last cell whole.
 */
function decideFirstQueuedRequest<V, C>(
  rules: Rules<V, C>,
  state: AcceptorState<V, C>,
  first: Request<V, C>,
): AcceptorDecision<V, C> & Pick<AcceptorState<V, C>, 'waiting'> {
  const hasOtherStart = (ballot: Ballot): boolean => isOtherStartAlive(state, ballot);
  let decision = handleRequest(rules, state.record, first.from, first.ask, hasOtherStart);
  let handled = 1;
  const bootNonce = decision.answer?.type === 'accepted' ? ownerWriteNonce(first) : undefined;
  for (const next of state.waiting.slice(1)) {
    if (bootNonce === undefined || ownerWriteNonce(next) !== bootNonce) break;
    const nextDecision = handleRequest(rules, decision.record, next.from, next.ask, hasOtherStart);
    if (nextDecision.answer?.type !== 'accepted') break;
    decision = nextDecision;
    handled += 1;
  }
  return { ...decision, waiting: state.waiting.slice(handled) };
}

/** The boot nonce of the owner's start, if the request is a write of the owner. */
function ownerWriteNonce<V, C>({ from, ask }: Request<V, C>): string | undefined {
  return ask.type === 'accept' && from === ask.owner ? ask.ballot.bootNonce : undefined;
}

function stopVoting<V, C>(
  { suspected: _, ...state }: AcceptorState<V, C>,
  reason: string,
  sends: readonly AcceptorEffect<V, C>[],
): AcceptorStep<V, C> {
  const record = { ...state.record, abstains: reason };
  const pendingWrite = { record, answers: [] };
  return {
    state: { ...state, flight: pendingWrite },
    effects: [...sends, { type: 'persist', record }],
  };
}

function isOtherStartAlive<V, C>({ record, heard }: AcceptorState<V, C>, ballot: Ballot): boolean {
  if (heard === undefined || ballot.proposer !== record.owner) return false;
  return heard.bootNonce !== ballot.bootNonce && heard.silent < silentHeartbeats;
}

function noEffects<V, C>(state: AcceptorState<V, C>): AcceptorStep<V, C> {
  return { state, effects: [] };
}
