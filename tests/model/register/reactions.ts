// What each part does with each input, worked out once by the real code and remembered as numbers.
import type { Goal, ProposerOutcome } from '@hedgerow/core/internal/register';
import { falseAnswers, isUnauthorized, withEquivocation } from './byzantine.ts';
import {
  beginGoal,
  deliverToAcceptor,
  deliverToProposer,
  Interner,
  type Model,
  type ModelAcceptor,
  type ModelMessage,
  type ModelProposer,
  type Reaction,
} from './model.ts';
import type { Letter } from './toy.ts';

/** A reaction in numbers. */
export interface InternedReaction {
  readonly part: number;
  readonly posts: readonly number[];
  readonly outcome: ProposerOutcome<string> | undefined;
}

type Memo = Map<number, readonly InternedReaction[]>;

/** Messages are fewer than this in every model. */
const maxMessages = 2 ** 20;

export class Reactions {
  readonly keepers: Interner<ModelAcceptor> = new Interner();
  readonly lives: Interner<ModelProposer> = new Interner();
  readonly posts: Interner<ModelMessage> = new Interner();
  private readonly model: Model;
  private readonly arrivals: Memo = new Map();
  private readonly hearings: Memo = new Map();
  private readonly beginnings: Memo = new Map();
  private readonly timeouts: Memo = new Map();

  constructor(model: Model) {
    this.model = model;
  }

  /** A message arrives at a guardian. */
  atKeeper(id: number, message: number): readonly InternedReaction[] {
    return this.react(this.arrivals, id * maxMessages + message, this.keepers, () =>
      this.answers(this.keepers.of(id), this.posts.of(message)),
    );
  }

  /** A message arrives at a proposer. */
  atLife(id: number, message: number): readonly InternedReaction[] {
    return this.react(this.hearings, id * maxMessages + message, this.lives, () => [
      withEquivocation(
        this.model,
        deliverToProposer(this.model, this.lives.of(id), this.posts.of(message)),
      ),
    ]);
  }

  /** A proposer turns to a goal. */
  begin(id: number, goal: Goal<Letter>): readonly InternedReaction[] {
    return this.react(this.beginnings, id, this.lives, () => [
      withEquivocation(this.model, beginGoal(this.model, this.lives.of(id), goal)),
    ]);
  }

  /** A proposer has waited long enough. */
  timeout(id: number): readonly InternedReaction[] {
    return this.react(this.timeouts, id, this.lives, () => [
      withEquivocation(this.model, deliverToProposer(this.model, this.lives.of(id), undefined)),
    ]);
  }

  private answers(
    acceptor: ModelAcceptor,
    message: ModelMessage,
  ): readonly Reaction<ModelAcceptor>[] {
    const { model } = this;
    if (model.liar === undefined) return deliverToAcceptor(model, acceptor, message);
    if (isUnauthorized(acceptor, message)) return [];
    return [
      ...deliverToAcceptor(model, acceptor, message),
      ...falseAnswers(model, acceptor, message),
    ];
  }

  private react<T>(
    memo: Memo,
    key: number,
    parts: Interner<T>,
    compute: () => readonly Reaction<T>[],
  ): readonly InternedReaction[] {
    let cached = memo.get(key);
    if (cached === undefined) {
      cached = compute().map(({ part, posts, outcome }) => ({
        part: parts.id(part),
        posts: posts.map((message) => this.posts.id(message)),
        outcome,
      }));
      memo.set(key, cached);
    }
    return cached;
  }
}
