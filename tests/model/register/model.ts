// A small world around the register code: guardians, proposers with scripts, and a network that never
// forgets. Every message ever sent can arrive at any time, again and again, in any order, or never.
//
// Parts are immutable and numbered; what one part does with one input is worked out once and remembered,
// so that exploring is arithmetic on numbers.

import type { GuardianSet } from '@hedgerow/core/internal/estate';
import type {
  AcceptorRecord,
  Answer,
  Ask,
  Goal,
  ProposerOutcome,
  ProposerState,
  ProposerStep,
} from '@hedgerow/core/internal/register';
import { canonicalize, StringInterner } from './canonical.ts';
import type { RegisterCode } from './code.ts';
import { type Letter, toyRules } from './toy.ts';

/** A goal as a script writes it: a letter is to be written, `read` reads, a set is a change of guardians. */
type ScriptGoal = string | 'read' | GuardianSet;

export interface Actor {
  readonly member: string;
  /** One script for each start; the next start needs a restart. */
  readonly lives: readonly (readonly ScriptGoal[])[];
  /** A ballot counter that each start already knows, so that it need not be outbid first. */
  readonly heard?: readonly number[];
}

export interface Model {
  readonly code: RegisterCode;
  readonly set: GuardianSet;
  /** Stores that exist besides the first set. */
  readonly others?: readonly string[];
  readonly actors: readonly Actor[];
  /** Most rollbacks of one guardian to a durable state it had before. */
  readonly rollbacks?: number;
  /** Most guardians that lose their disk and are seeded again under the same name. */
  readonly reseeds?: number;
  /** Answers are never lost: fewer states, for finding what is known to be there. */
  readonly isLossless?: boolean;
  /** One Byzantine member, and what it has sent to guardians from the start. */
  readonly liar?: string;
  readonly lies?: readonly ModelMessage[];
  /** A proposer can time out while it waits for guardians that may be down. */
  readonly isHasty?: boolean;
  /** Highest ballot counter; what needs more is not explored. */
  readonly counters: number;
  /** Most timeouts and retries within one goal. */
  readonly tries?: number;
}

/** A guardian: what its disk has, by epoch. */
export interface ModelAcceptor {
  readonly name: string;
  readonly records: readonly AcceptorRecord<string, Letter>[];
}

/** One start of a proposer. */
export interface ModelProposer {
  readonly actor: number;
  readonly life: number;
  readonly done: number;
  readonly state: ProposerState<string, Letter>;
}

export interface ModelMessage {
  readonly from: string;
  readonly to: string;
  readonly body:
    | { readonly ask: Ask<string, Letter> }
    | { readonly answer: Answer<string, Letter> };
}

/** What one input made of one part. */
export interface Reaction<T> {
  readonly part: T;
  readonly posts: readonly ModelMessage[];
  readonly outcome?: ProposerOutcome<string>;
}

const owner = 'x';

export function initialAcceptor(model: Model, name: string): ModelAcceptor {
  const guardian = { member: name, store: 's' };
  if (!model.set.members.some(({ member }) => member === name)) return { name, records: [] };
  const cell = { version: 0, mark: '', value: '' };
  const initial = model.code.bornRecord(toyRules, owner, guardian, cell);
  const digest = toyRules.digest(owner, model.set.epoch, cell);
  const accepted = { ballot: initial.promised, digest, signature: new Uint8Array(0), cell };
  return { name, records: [{ ...initial, set: model.set, previous: model.set, accepted }] };
}

export function startProposer(model: Model, actor: number, startIndex: number): ModelProposer {
  const { member, heard } = model.actors[actor] as Actor;
  const state = model.code.openProposer<string, Letter>(
    owner,
    member,
    `n${startIndex}`,
    model.set,
    heard?.[startIndex] ?? 0,
  );
  return { actor, life: startIndex, done: 0, state };
}

/** The proposer's next goal; undefined when its script is done. */
export function nextGoal(
  model: Model,
  { actor, life, done }: ModelProposer,
): Goal<Letter> | undefined {
  const scripted = model.actors[actor]?.lives[life]?.[done];
  if (scripted === undefined) return undefined;
  if (scripted === 'read') return { kind: 'read' };
  if (typeof scripted === 'string') return { kind: 'write', changes: [{ letter: scripted }] };
  return { kind: 'move', next: scripted };
}

/**
 * A message arrives at a guardian. The first reaction is the whole of it; the others are crashes between
 * two effects, where what had left was not yet durable. Correct code has none.
 */
export function deliverToAcceptor(
  model: Model,
  acceptor: ModelAcceptor,
  message: ModelMessage,
): readonly Reaction<ModelAcceptor>[] {
  if (!('ask' in message.body)) return [];
  const { ask } = message.body;
  const index = acceptor.records.findIndex(({ set }) => set.epoch === ask.epoch);
  let record = acceptor.records[index];
  if (record === undefined) {
    if (ask.type !== 'enlist') return [];
    const guardian = { member: acceptor.name, store: 's' };
    record = model.code.enlistedRecord<string, Letter>(owner, guardian, ask.set, ask.previous);
  }
  const run = runAcceptor(model.code, record, message.from, ask);
  return run.map(({ durable, answers }) => ({
    part: { ...acceptor, records: replaceRecord(acceptor.records, durable) },
    posts: answers.map((each) => ({ from: acceptor.name, ...each })),
  }));
}

function replaceRecord(
  records: readonly AcceptorRecord<string, Letter>[],
  record: AcceptorRecord<string, Letter>,
): readonly AcceptorRecord<string, Letter>[] {
  const others = records.filter(({ set }) => set.epoch !== record.set.epoch);
  return [...others, record].sort((a, b) => a.set.epoch - b.set.epoch);
}

interface Run {
  readonly durable: AcceptorRecord<string, Letter>;
  readonly answers: readonly { readonly to: string; readonly body: ModelMessage['body'] }[];
}

function runAcceptor(
  code: RegisterCode,
  record: AcceptorRecord<string, Letter>,
  from: string,
  ask: Ask<string, Letter>,
): readonly Run[] {
  const crashes: Run[] = [];
  const answers: Run['answers'][number][] = [];
  let durable = record;
  let step = code.acceptorStep(toyRules, code.openAcceptor<string, Letter>(record), {
    type: 'ask',
    from,
    ask,
  });
  for (;;) {
    let storing: AcceptorRecord<string, Letter> | undefined;
    let sentCount = 0;
    for (const effect of step.effects) {
      if (effect.type === 'persist') storing = effect.record;
      else {
        answers.push({ to: effect.to, body: { answer: effect.message } });
        sentCount += 1;
      }
    }
    if (storing === undefined) break;
    if (sentCount > 0) crashes.push({ durable, answers: [...answers] });
    durable = storing;
    step = code.acceptorStep(toyRules, step.state, { type: 'persisted' });
  }
  return [{ durable, answers }, ...crashes];
}

/** An answer arrives at a proposer. Without a message, the proposer times out. */
export function deliverToProposer(
  model: Model,
  proposer: ModelProposer,
  message: ModelMessage | undefined,
): Reaction<ModelProposer> {
  const input =
    message === undefined
      ? { type: 'timeout' as const }
      : { type: 'answer' as const, from: message.from, answer: answerOf(message) };
  return reaction(model, proposer, model.code.proposerStep(toyRules, proposer.state, input));
}

function answerOf(message: ModelMessage): Answer<string, Letter> {
  if (!('answer' in message.body)) throw new Error('an ask arrived at a proposer');
  return message.body.answer;
}

/** A proposer begins its next goal. */
export function beginGoal(
  model: Model,
  proposer: ModelProposer,
  goal: Goal<Letter>,
): Reaction<ModelProposer> {
  const { current } = proposer.state;
  const { member } = model.actors[proposer.actor] as Actor;
  const isCas = goal.kind === 'write' && member === owner && current !== undefined;
  const fullGoal = isCas ? { ...goal, base: current.digest } : goal;
  const step = model.code.propose(toyRules, proposer.state, fullGoal);
  return reaction(model, { ...proposer, done: proposer.done + 1 }, step);
}

function reaction(
  model: Model,
  proposer: ModelProposer,
  { state, effects, outcome }: ProposerStep<string, Letter>,
): Reaction<ModelProposer> {
  const { member } = state;
  const posts = effects.map(({ to, message }) => ({ from: member, to, body: { ask: message } }));
  const part = { ...proposer, state };
  if (outcome === undefined) return { part, posts };
  return { part: isFinished(model, part) ? resetState(model, part) : part, posts, outcome };
}

function isFinished(model: Model, proposer: ModelProposer): boolean {
  return proposer.state.goal === undefined && nextGoal(model, proposer) === undefined;
}

/** What a proposer with nothing left to do remembers is no difference between two states. */
function resetState(model: Model, proposer: ModelProposer): ModelProposer {
  return { ...proposer, state: startProposer(model, proposer.actor, proposer.life).state };
}

/** Parts with numbers, and their texts under renamed guardians. */
export class Interner<T> {
  private readonly texts = new StringInterner();
  readonly all: T[] = [];

  id(part: T): number {
    const id = this.texts.id(canonicalize(part));
    if (id === this.all.length) this.all.push(part);
    return id;
  }

  of(id: number): T {
    return this.all[id] as T;
  }
}
