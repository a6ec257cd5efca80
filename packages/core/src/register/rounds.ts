/** The rounds a proposer runs with the guardians: enlist, prepare, accept, seed; and how a goal ends. */
import type { Guardian } from '../estate/types.ts';
import { ballotAfter, nextBallot } from './ballot.ts';
import type { Cell, Rules, Step } from './cell.ts';
import { successor } from './cell.ts';
import type { Ask, Body, Seed } from './messages.ts';
import type {
  DecidedCell,
  Phase,
  ProposerEffect,
  ProposerOutcome,
  ProposerState,
  ProposerStep,
  WriteVerdict,
} from './proposerState.ts';
import { guardianKey } from './quorum.ts';
import type { Ballot } from './types.ts';

type AcceptingPhase<V, C> = Extract<Phase<V, C>, { kind: 'accepting' }>;

/** Builds the request to a guardian for the proposer's current phase. Returns undefined if the phase has no request. */
function buildRequest<V, C>(rules: Rules<V, C>, state: ProposerState<V, C>): Ask<V, C> | undefined {
  const { owner, set, phase, seed } = state;
  const header = { owner, epoch: set.epoch };
  switch (phase.kind) {
    case 'enlisting':
      return { owner, epoch: phase.next.epoch, type: 'enlist', set: phase.next, previous: set };
    case 'preparing':
      return {
        ...header,
        type: 'prepare',
        ballot: phase.ballot,
        has: state.current?.digest ?? '',
      };
    case 'accepting':
      return buildAcceptRequest(rules, state, phase, phase.body);
    case 'seeding':
      return seed && { ...header, type: 'seed', seed };
    default:
      return undefined;
  }
}

/** Builds and signs this round's accept request. A proposer other than the owner attaches its `basis`. */
export function buildAcceptRequest<V, C>(
  rules: Rules<V, C>,
  state: ProposerState<V, C>,
  { held: { ballot, digest } }: AcceptingPhase<V, C>,
  body: Body<V, C>,
): Ask<V, C> {
  const { owner, set, basis } = state;
  const { epoch } = set;
  const signature = rules.sign({ kind: 'proposal', owner, epoch, ballot, digest });
  const header = { owner, epoch, type: 'accept', ballot, digest, signature } as const;
  return { ...header, body: basis === undefined ? body : { ...body, basis } };
}

/**
 * The request body for a guardian that lacks the parent cell. The owner sends the proposed cell. Other proposers send
 * the parent and the step, so that the guardian can verify the change.
 */
export function wholeCellBody<V, C>({ held, body, parent }: AcceptingPhase<V, C>): Body<V, C> {
  if (body.kind !== 'step' || parent === undefined) return { kind: 'whole', cell: held.cell };
  return { kind: 'whole', cell: parent, step: body.step };
}

/** The guardians that this phase talks to. */
export function phaseRecipients<V, C>({ set, phase }: ProposerState<V, C>): readonly Guardian[] {
  return phase.kind === 'enlisting' ? phase.next.members : set.members;
}

/** Sends the current phase's request to each of `guardians` that has not answered it yet. */
export function sendRequests<V, C>(
  rules: Rules<V, C>,
  state: ProposerState<V, C>,
  guardians: readonly Guardian[] = phaseRecipients(state),
): ProposerStep<V, C> {
  const message = buildRequest(rules, state);
  if (message === undefined) return { state, effects: [] };
  const answeredKeys = answeredGuardians(state.phase);
  const effects = guardians
    .filter((guardian) => !answeredKeys.includes(guardianKey(guardian)))
    .map((guardian): ProposerEffect<V, C> => ({ type: 'send', to: guardian.member, message }));
  return { state, effects };
}

function answeredGuardians<V, C>(phase: Phase<V, C>): readonly string[] {
  switch (phase.kind) {
    case 'enlisting':
      return phase.ready;
    case 'preparing':
      return Object.keys(phase.promises);
    case 'accepting':
      return Object.keys(phase.votes);
    case 'seeding':
      return phase.seeded;
    default:
      return [];
  }
}

/** Asks for promises under a new, higher ballot. */
export function prepare<V, C>(
  rules: Rules<V, C>,
  { standing: _, helped: __, ...state }: ProposerState<V, C>,
): ProposerStep<V, C> {
  const ballot = ballotAfter(state.highest, state.member, state.bootNonce);
  const phase = { kind: 'preparing' as const, ballot, promises: {}, outbid: [] };
  return sendRequests(rules, { ...state, highest: ballot.counter, phase });
}

/** Proposes the cell that was read, unchanged: makes sure that it is decided, and collects its votes. */
export function repropose<V, C>(
  rules: Rules<V, C>,
  state: ProposerState<V, C>,
  proposal: DecidedCell<V>,
  verdict: WriteVerdict,
): ProposerStep<V, C> {
  if (state.goal?.kind === 'read' && state.goal.sendsValue)
    return startAccept(rules, state, proposal, { kind: 'whole', cell: proposal.cell }, verdict);
  return startAccept(rules, state, proposal, { kind: 'keep' }, verdict);
}

/**
 * Proposes the result of applying `step` to `parent`. Deciding it also confirms `parent`. Returns undefined if the step
 * does not apply.
 */
export function proposeStep<V, C>(
  rules: Rules<V, C>,
  state: ProposerState<V, C>,
  ballot: Ballot,
  parent: DecidedCell<V>,
  step: Step<C>,
): ProposerStep<V, C> | undefined {
  const cell = successor(rules, parent.cell, step);
  if (cell === undefined) return undefined;
  const digest = rules.digest(state.owner, state.set.epoch, cell);
  const { goal } = state;
  const proposedCell = { digest, version: cell.version, mark: cell.mark };
  const nextState =
    goal?.kind === 'write' ? { ...state, goal: { ...goal, sent: proposedCell } } : state;
  const body: Body<V, C> = { kind: 'step', parent: parent.digest, step };
  const justifyingCell = state.member === state.owner ? undefined : parent.cell;
  return startAccept(rules, nextState, { ballot, digest, cell }, body, 'decided', justifyingCell);
}

function startAccept<V, C>(
  rules: Rules<V, C>,
  { standing: _, helped: __, ...state }: ProposerState<V, C>,
  proposal: DecidedCell<V>,
  body: Body<V, C>,
  verdict: WriteVerdict,
  parent?: Cell<V>,
): ProposerStep<V, C> {
  const phase = {
    kind: 'accepting' as const,
    held: proposal,
    body,
    votes: {},
    outbid: [],
    verdict,
  };
  return sendRequests(rules, {
    ...state,
    phase: parent === undefined ? phase : { ...phase, parent },
  });
}

/**
 * Handles a cell that a quorum has accepted. After a reconfiguration, the proposer continues with the next guardians.
 * Any other cell ends the goal.
 */
export function onDecided<V, C>(
  rules: Rules<V, C>,
  state: ProposerState<V, C>,
  { held, votes, verdict }: AcceptingPhase<V, C>,
): ProposerStep<V, C> {
  const promisedBallot = nextBallot(held.ballot);
  const highest = Math.max(state.highest, promisedBallot.counter);
  if (held.cell.next !== undefined) {
    const { ballot, cell: stop } = held;
    const seed = { from: state.set, stop, ballot, votes: Object.values(votes) };
    return seedNextGuardians(rules, { ...state, highest }, seed);
  }
  const decidedCell = { ...held, votes: Object.values(votes) };
  const nextState = { ...state, highest, standing: promisedBallot, current: held };
  const isOwner = state.member === state.owner;
  const basis = { kind: 'votes' as const, votes: decidedCell.votes };
  return finishGoal(isOwner ? nextState : { ...nextState, basis, seen: { proven: decidedCell } }, {
    kind: verdict,
    value: decidedCell,
  });
}

/** Enters the next epoch after a decided reconfiguration, and sends the seed to each new guardian. */
export function seedNextGuardians<V, C>(
  rules: Rules<V, C>,
  { standing: _, current: __, stops: ___, seen: ____, ...state }: ProposerState<V, C>,
  seed: Seed<V>,
): ProposerStep<V, C> {
  const { next } = seed.stop;
  if (next === undefined)
    throw new Error('register: a cell that is no reconfiguration names no next set');
  return sendRequests(rules, { ...state, set: next, seed, phase: { kind: 'seeding', seeded: [] } });
}

/** Ends the proposer's current read, write or change of guardians with an outcome. */
export function finishGoal<V, C>(
  { goal: _, helped: __, ...state }: ProposerState<V, C>,
  outcome: ProposerOutcome<V>,
): ProposerStep<V, C> {
  return { state: { ...state, phase: { kind: 'idle' }, tries: 0 }, effects: [], outcome };
}

/** A step without effects. */
export function noEffects<V, C>(state: ProposerState<V, C>): ProposerStep<V, C> {
  return { state, effects: [] };
}
