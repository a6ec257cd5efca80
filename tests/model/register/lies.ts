// The models' Byzantine member. It forges answers, proposes values that it never read, and signs two cells under one
// ballot. A signature is one byte that says whether it is valid; no member can sign for another.
import type { Guardian, GuardianSet } from '@hedgerow/core/estate';
import {
  type Answer,
  type Ask,
  type Body,
  mayPropose,
  type Reading,
  seedBallot,
} from '@hedgerow/core/register';
import type { Keeper, Life, Model, Post, Reaction } from './model.ts';
import { forged, genuine, type Letter, toyRules } from './toy.ts';

const owner = 'x';
const first = { version: 0, mark: '', value: '' };
/** Nobody wrote this. */
const invented = { version: 1, mark: '', value: 'Z' };

/** True for a proposal that the cluster does not hand to the register: of neither its owner nor a guardian. */
export function isUnauthorized(keeper: Keeper, { from, body }: Post): boolean {
  if (!('ask' in body) || !('ballot' in body.ask)) return false;
  const { epoch } = body.ask;
  const record = keeper.records.find(({ set }) => set.epoch === epoch);
  return !mayPropose(owner, [record?.set, record?.accepted?.cell.next], from);
}

/** The forged answers that a Byzantine guardian sends besides the true one, without storing anything. */
export function falseAnswers(
  { liar }: Model,
  keeper: Keeper,
  { from, body }: Post,
): readonly Reaction<Keeper>[] {
  if (keeper.name !== liar || !('ask' in body)) return [];
  const { ask } = body;
  const guardian = guardianOf(keeper.name);
  const about = { owner, epoch: ask.epoch, guardian, signature: genuine };
  const reply = (answer: Answer<string, Letter>): Reaction<Keeper> => ({
    part: keeper,
    posts: [{ from: keeper.name, to: from, body: { answer } }],
  });
  if (ask.type === 'accept') {
    return [reply({ ...about, type: 'accepted', ballot: ask.ballot, digest: ask.digest })];
  }
  if (ask.type !== 'prepare') return [];
  const own = { counter: ask.ballot.counter - 1, proposer: liar, bootNonce: 'lies' };
  const shown = [
    { ballot: seedBallot, signature: new Uint8Array(0), cell: first },
    { ballot: own, signature: genuine, cell: invented },
  ];
  return shown.map((each) => {
    const accepted = { ...each, digest: toyRules.digest(owner, ask.epoch, each.cell) };
    return reply({ ...about, type: 'promise', ballot: ask.ballot, accepted });
  });
}

/** For each cell that a proposer sends out another one, signed under the same ballot. */
export function withTwins({ liar }: Model, reaction: Reaction<Life>): Reaction<Life> {
  const { state } = reaction.part;
  const { phase } = state;
  if (state.member !== liar || phase.kind !== 'accepting') return reaction;
  const { cell } = phase.held;
  const twin = { ...cell, value: `${cell.value.slice(0, -1)}Z` };
  const digest = toyRules.digest(owner, state.set.epoch, twin);
  const twins = reaction.posts.flatMap((post): Post[] => {
    if (!('ask' in post.body) || post.body.ask.type !== 'accept') return [];
    const { ask } = post.body;
    if (ask.body.kind !== 'step') return [];
    const step = { ...ask.body.step, changes: [{ letter: 'Z' }] };
    return [{ ...post, body: { ask: { ...ask, digest, body: { ...ask.body, step } } } }];
  });
  return { ...reaction, posts: [...reaction.posts, ...twins] };
}

/** Proposals to all guardians from a member that collected no promises. They are in flight from the start. */
export function proposalsOf(byzantine: string, { epoch, members }: GuardianSet): readonly Post[] {
  const ballot = { counter: 3, proposer: byzantine, bootNonce: 'lies' };
  const digestOf = (cell: typeof first): string => toyRules.digest(owner, epoch, cell);
  const accepted = { ballot: seedBallot, digest: digestOf(first), signature: new Uint8Array(0) };
  const readings = members.map(
    (guardian): Reading => ({
      guardian,
      accepted,
      signature: guardian.member === byzantine ? genuine : forged,
    }),
  );
  const basis = { kind: 'promises' as const, readings };
  const step = { changes: [{ letter: 'Z' }], mark: '' };
  const bodies: readonly (readonly [typeof first, Body<string, Letter>])[] = [
    [first, { kind: 'keep' }],
    [first, { kind: 'keep', basis }],
    [invented, { kind: 'step', parent: digestOf(first), step, basis }],
    [invented, { kind: 'whole', cell: invented, basis }],
  ];
  const requests = bodies.map(([cell, body]): Ask<string, Letter> => {
    const about = { owner, epoch, ballot, digest: digestOf(cell), signature: genuine };
    return { ...about, type: 'accept', body };
  });
  const digests = [digestOf(first), digestOf(invented)] as const;
  const signatures = [forged, forged] as const;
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
