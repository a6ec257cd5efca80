// The models' Byzantine member. It forges answers, proposes values that it never read, and signs two cells under one
// ballot. A signature is one byte that says whether it is valid; no member can sign for another.
import type { Guardian, GuardianSet } from '@hedgerow/core/internal/estate';
import {
  type Answer,
  type Ask,
  type Body,
  mayPropose,
  type Reading,
  seedBallot,
} from '@hedgerow/core/internal/register';
import type { Model, ModelAcceptor, ModelMessage, ModelProposer, Reaction } from './model.ts';
import { forgedSignature, type Letter, toyRules, validSignature } from './toy.ts';

const owner = 'x';
const initialCell = { version: 0, mark: '', value: '' };
/** Nobody wrote this. */
const forgedCell = { version: 1, mark: '', value: 'Z' };

/** True for a proposal that the cluster does not hand to the register: of neither its owner nor a guardian. */
export function isUnauthorized(acceptor: ModelAcceptor, { from, body }: ModelMessage): boolean {
  if (!('ask' in body) || !('ballot' in body.ask)) return false;
  const { epoch } = body.ask;
  const record = acceptor.records.find(({ set }) => set.epoch === epoch);
  return !mayPropose(owner, [record?.set, record?.accepted?.cell.next], from);
}

/** The forged answers that a Byzantine guardian sends besides the true one, without storing anything. */
export function falseAnswers(
  { liar }: Model,
  acceptor: ModelAcceptor,
  { from, body }: ModelMessage,
): readonly Reaction<ModelAcceptor>[] {
  if (acceptor.name !== liar || !('ask' in body)) return [];
  const { ask } = body;
  const guardian = guardianOf(acceptor.name);
  const commonFields = { owner, epoch: ask.epoch, guardian, signature: validSignature };
  const reply = (answer: Answer<string, Letter>): Reaction<ModelAcceptor> => ({
    part: acceptor,
    posts: [{ from: acceptor.name, to: from, body: { answer } }],
  });
  if (ask.type === 'accept') {
    return [reply({ ...commonFields, type: 'accepted', ballot: ask.ballot, digest: ask.digest })];
  }
  if (ask.type !== 'prepare') return [];
  const ownBallot = { counter: ask.ballot.counter - 1, proposer: liar, bootNonce: 'lies' };
  const forgedValues = [
    { ballot: seedBallot, signature: new Uint8Array(0), cell: initialCell },
    { ballot: ownBallot, signature: validSignature, cell: forgedCell },
  ];
  return forgedValues.map((each) => {
    const accepted = { ...each, digest: toyRules.digest(owner, ask.epoch, each.cell) };
    return reply({ ...commonFields, type: 'promise', ballot: ask.ballot, accepted });
  });
}

/** For each cell that a proposer sends out another one, signed under the same ballot. */
export function withEquivocation(
  { liar }: Model,
  reaction: Reaction<ModelProposer>,
): Reaction<ModelProposer> {
  const { state } = reaction.part;
  const { phase } = state;
  if (state.member !== liar || phase.kind !== 'accepting') return reaction;
  const { cell } = phase.held;
  const conflictingCell = { ...cell, value: `${cell.value.slice(0, -1)}Z` };
  const digest = toyRules.digest(owner, state.set.epoch, conflictingCell);
  const conflictingMessages = reaction.posts.flatMap((message): ModelMessage[] => {
    if (!('ask' in message.body) || message.body.ask.type !== 'accept') return [];
    const { ask } = message.body;
    if (ask.body.kind !== 'step') return [];
    const step = { ...ask.body.step, changes: [{ letter: 'Z' }] };
    return [{ ...message, body: { ask: { ...ask, digest, body: { ...ask.body, step } } } }];
  });
  return { ...reaction, posts: [...reaction.posts, ...conflictingMessages] };
}

/** Proposals to all guardians from a member that collected no promises. They are in flight from the start. */
export function forgedProposals(
  byzantine: string,
  { epoch, members }: GuardianSet,
): readonly ModelMessage[] {
  const ballot = { counter: 3, proposer: byzantine, bootNonce: 'lies' };
  const digestOf = (cell: typeof initialCell): string => toyRules.digest(owner, epoch, cell);
  const accepted = {
    ballot: seedBallot,
    digest: digestOf(initialCell),
    signature: new Uint8Array(0),
  };
  const readings = members.map(
    (guardian): Reading => ({
      guardian,
      accepted,
      signature: guardian.member === byzantine ? validSignature : forgedSignature,
    }),
  );
  const basis = { kind: 'promises' as const, readings };
  const step = { changes: [{ letter: 'Z' }], mark: '' };
  const bodies: readonly (readonly [typeof initialCell, Body<string, Letter>])[] = [
    [initialCell, { kind: 'keep' }],
    [initialCell, { kind: 'keep', basis }],
    [forgedCell, { kind: 'step', parent: digestOf(initialCell), step, basis }],
    [forgedCell, { kind: 'whole', cell: forgedCell, basis }],
  ];
  const requests = bodies.map(([cell, body]): Ask<string, Letter> => {
    const commonFields = {
      owner,
      epoch,
      ballot,
      digest: digestOf(cell),
      signature: validSignature,
    };
    return { ...commonFields, type: 'accept', body };
  });
  const digests = [digestOf(initialCell), digestOf(forgedCell)] as const;
  const signatures = [forgedSignature, forgedSignature] as const;
  const proof = { ballot: { ...ballot, proposer: owner }, digests, signatures };
  const freeze: Ask<string, Letter> = { owner, epoch, type: 'freeze', proof };
  return members
    .filter(({ member }) => member !== byzantine)
    .flatMap(({ member: to }) =>
      [...requests, freeze].map((ask) => ({ from: byzantine, to, body: { ask } })),
    );
}

function guardianOf(member: string): Guardian {
  return { member, store: 's' };
}
