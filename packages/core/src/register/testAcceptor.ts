// A test acceptor whose values are strings. Its signatures are one byte, and its disk stores when the test says so.
import type { Guardian } from '../estate/types.ts';
import {
  type AcceptorEffect,
  type AcceptorInput,
  type AcceptorState,
  type Answer,
  type Ask,
  acceptorStep,
  type Ballot,
  type Basis,
  bornRecord,
  openAcceptor,
  type Rules,
  seedBallot,
} from './index.ts';

/** A change adds a letter; `!` does not apply, and capitals are the owner's alone. */
export interface Letter {
  readonly letter: string;
}

/** The state of the test acceptor. */
export type State = AcceptorState<string, Letter>;
type Effect = AcceptorEffect<string, Letter>;

/** The register rules for strings. A signature is one byte, which is either valid or invalid. */
export const rules: Rules<string, Letter> = {
  apply: (value, { letter }) => (letter === '!' ? undefined : value + letter),
  isForGuardians: ({ letter }) => letter === letter.toLowerCase(),
  move: (value) => value,
  digest: (_owner, epoch, { version, value }) => `${epoch}.${version}.${value}`,
  sign: () => Uint8Array.of(1),
  verify: (_signer, _statement, signature) => signature[0] === 1,
};

/** The guardian that runs the test acceptor. */
export const guardian: Guardian = { member: 'g', store: 's' };
/** A ballot of the owner, unless another is named. */
export function ballot(counter: number, proposer = 'x', bootNonce = 'n'): Ballot {
  return { counter, proposer, bootNonce };
}

/** Returns the acceptor's initial state. */
export function initialState(): State {
  return openAcceptor(bornRecord(rules, 'x', guardian, { version: 0, mark: '', value: '' }));
}

/** Asks for a promise. */
export function prepare(roundBallot: Ballot): Ask<string, Letter> {
  return { owner: 'x', epoch: 1, type: 'prepare', ballot: roundBallot, has: '' };
}

/**
 * Builds a justification from the test guardian's promise, which reports the cell of `digest`. The owner needs none.
 */
export function basis(digest: string, acceptedBallot: Ballot = seedBallot): Basis {
  const signature = Uint8Array.of(1);
  const accepted = { ballot: acceptedBallot, digest, signature };
  return { kind: 'promises', readings: [{ guardian, accepted, signature }] };
}

/** Builds an accept request that appends one letter to the value. */
export function accept(
  roundBallot: Ballot,
  letter: string,
  parent = '1.0.',
  after = `1.1.${letter}`,
): Ask<string, Letter> {
  const step = { changes: [{ letter }], mark: '' };
  const body = { kind: 'step' as const, parent, step, basis: basis(parent) };
  const signature = Uint8Array.of(1);
  return {
    owner: 'x',
    epoch: 1,
    type: 'accept',
    ballot: roundBallot,
    digest: after,
    signature,
    body,
  };
}

/** Applies one input, and returns the acceptor's new state and effects. */
export function step(
  state: State,
  input: AcceptorInput<string, Letter>,
): readonly [State, readonly Effect[]] {
  const { state: next, effects } = acceptorStep(rules, state, input);
  return [next, effects];
}

/** Delivers one request, and returns the acceptor's new state and effects. */
export function deliver(
  state: State,
  message: Ask<string, Letter>,
  from = 'x',
): readonly [State, readonly Effect[]] {
  return step(state, { type: 'ask', from, ask: message });
}

/** Delivers one request, and completes any disk write that it causes. */
export function deliverAndPersist(
  state: State,
  message: Ask<string, Letter>,
  from = 'x',
): readonly [State, Answer<string, Letter> | undefined] {
  let [next, effects] = deliver(state, message, from);
  if (next.flight !== undefined) [next, effects] = step(next, { type: 'persisted' });
  const sent = effects.find((each) => each.type === 'send');
  return [next, sent?.message];
}
