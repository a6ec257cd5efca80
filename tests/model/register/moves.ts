// All that can happen next in a state, and what the checkers say to it.
import { ListInterner } from './canonical.ts';
import { checkOutcome, type Knowledge } from './checks.ts';
import {
  Interner,
  initialAcceptor,
  type Model,
  type ModelAcceptor,
  type ModelMessage,
  type ModelProposer,
  nextGoal,
  startProposer,
} from './model.ts';
import { type InternedReaction, Reactions } from './reactions.ts';
import { canTimeOut, isObsolete, type Move, type State, type StateLayout } from './state.ts';
import { describeGoal, describeOutcome, describePost } from './trace.ts';

export class Moves {
  readonly model: Model;
  readonly names: readonly string[];
  readonly places: StateLayout;
  readonly start: State;
  readonly reactions: Reactions;
  readonly keepers: Interner<ModelAcceptor>;
  readonly lives: Interner<ModelProposer>;
  readonly posts: Interner<ModelMessage>;
  /** Sets of messages, as sorted lists of their numbers. */
  readonly networks: ListInterner = new ListInterner();
  readonly knowledge: Interner<Knowledge> = new Interner();
  private readonly births: readonly number[];

  constructor(model: Model) {
    this.model = model;
    this.reactions = new Reactions(model);
    ({ keepers: this.keepers, lives: this.lives, posts: this.posts } = this.reactions);
    this.names = [...model.set.members.map(({ member }) => member), ...(model.others ?? [])];
    const count = this.names.length;
    const lives = count;
    const saved = lives + model.actors.length;
    const network = saved + count;
    this.places = {
      keepers: 0,
      lives,
      saved,
      network,
      rollbacks: network + 1,
      reseeds: network + 2,
      knowledge: network + 3,
    };
    this.births = this.names.map((name) => this.keepers.id(initialAcceptor(model, name)));
    const expected = model.actors.map(() => '');
    this.start = [
      ...this.births,
      ...model.actors.map((_, actor) => this.lives.id(startProposer(model, actor, 0))),
      ...this.names.map(() => 0),
      this.networks.id(
        (model.lies ?? []).map((message) => this.posts.id(message)).sort((a, b) => a - b),
      ),
      model.rollbacks ?? 0,
      model.reseeds ?? 0,
      this.knowledge.id({ learned: '', expected, denied: '' }),
    ];
  }

  /** Everything that can happen in a state. */
  from(state: State): readonly Move[] {
    const moves: Move[] = [];
    for (const message of this.networks.of(state[this.places.network] as number)) {
      this.deliver(state, message, moves);
    }
    for (let actor = 0; actor < this.model.actors.length; actor += 1) {
      this.act(state, actor, moves);
    }
    for (let acceptor = 0; acceptor < this.names.length; acceptor += 1) {
      this.fault(state, acceptor, moves);
    }
    return moves;
  }

  /**
   * A request arrives at a guardian. Its answer is lost, or arrives at once: a late answer changes nothing but
   * when its proposer goes on, and what that sends can be late instead.
   */
  private deliver(state: State, messageId: number, moves: Move[]): void {
    const message = this.posts.of(messageId);
    const acceptor = this.names.indexOf(message.to);
    const before = state[acceptor] as number;
    for (const { part, posts } of this.reactions.atKeeper(before, messageId)) {
      const storedStates = this.kept(state, acceptor, part);
      if (part !== before && this.model.isLossless !== true) {
        const what = (): string => `${describePost(message)}; the answer is lost`;
        for (const each of storedStates) moves.push({ state: this.settled(each, []), what });
      }
      if (part !== before && this.actorOf(message.from) < 0) {
        // The sender only forges messages, and waits for no answer.
        for (const each of storedStates) {
          moves.push({ state: this.settled(each, []), what: () => describePost(message) });
        }
      }
      for (const answer of posts) {
        const what = (): string =>
          `${describePost(message)}\n${describePost(this.posts.of(answer))}`;
        const actor = this.actorOf(this.posts.of(answer).to);
        if (actor < 0) continue;
        const proposer = state[this.places.lives + actor] as number;
        for (const reaction of this.reactions.atLife(proposer, answer)) {
          if (reaction.part === proposer && reaction.posts.length === 0) continue;
          for (const each of storedStates) this.live(each, actor, reaction, what, moves);
        }
      }
    }
  }

  /** The guardian's new state on disk; perhaps with the old one kept for a rollback. */
  private kept(state: State, acceptor: number, part: number): readonly State[] {
    const { saved, rollbacks } = this.places;
    const before = state[acceptor] as number;
    const after = state.with(acceptor, part);
    const left = state[rollbacks] as number;
    if (part === before || left === 0 || state[saved + acceptor] !== 0) return [after];
    return [after, after.with(saved + acceptor, before + 1).with(rollbacks, left - 1)];
  }

  private actorOf(member: string): number {
    return this.model.actors.findIndex((actor) => actor.member === member);
  }

  /** A proposer turns to its next goal, or crashes and starts again. */
  private act(state: State, actor: number, moves: Move[]): void {
    const index = this.places.lives + actor;
    const id = state[index] as number;
    const proposer = this.lives.of(id);
    const { member, lives } = this.model.actors[actor] as Model['actors'][number];
    const goal = nextGoal(this.model, proposer);
    if (proposer.state.goal === undefined && goal !== undefined) {
      const knowledge = this.knowledge.of(state[this.places.knowledge] as number);
      const expected = knowledge.expected.with(actor, knowledge.learned);
      const changed = this.knowledge.id({ ...knowledge, expected });
      const ready = state.with(this.places.knowledge, changed);
      const what = (): string => `${member} starts to ${describeGoal(goal)}`;
      for (const each of this.reactions.begin(id, goal)) {
        this.live(ready, actor, each, what, moves);
      }
    }
    if (canTimeOut(proposer, this.model) && proposer.state.tries < (this.model.tries ?? 1)) {
      const what = (): string => `${member} has waited long enough`;
      for (const each of this.reactions.timeout(id)) {
        this.live(state, actor, each, what, moves);
      }
    }
    if (proposer.life + 1 < lives.length) {
      const fresh = this.lives.id(startProposer(this.model, actor, proposer.life + 1));
      const after = this.settled(state.with(index, fresh), []);
      moves.push({ state: after, what: () => `${member} crashes and restarts` });
    }
  }

  private fault(state: State, acceptor: number, moves: Move[]): void {
    const name = this.names[acceptor] as string;
    const { saved, reseeds } = this.places;
    const old = state[saved + acceptor] as number;
    if (old > 0 && old - 1 !== state[acceptor]) {
      const after = this.settled(state.with(acceptor, old - 1).with(saved + acceptor, 0), []);
      moves.push({ state: after, what: () => `${name} is rolled back, and does not notice` });
    }
    const initial = this.births[acceptor] as number;
    if ((state[reseeds] as number) > 0 && state[acceptor] !== initial) {
      const left = (state[reseeds] as number) - 1;
      const after = this.settled(state.with(acceptor, initial).with(reseeds, left), []);
      moves.push({ state: after, what: () => `${name} loses its disk and is seeded again` });
    }
  }

  private live(
    state: State,
    actor: number,
    { part, posts, outcome }: InternedReaction,
    describe: () => string,
    moves: Move[],
  ): void {
    const proposer = this.lives.of(part);
    if (proposer.state.highest > this.model.counters) return;
    const changed = state.with(this.places.lives + actor, part);
    if (outcome === undefined || proposer.state.member === this.model.liar) {
      moves.push({ state: this.settled(changed, posts), what: describe });
      return;
    }
    const knowledge = this.knowledge.of(state[this.places.knowledge] as number);
    const checked = checkOutcome(this.model, knowledge, proposer, outcome);
    const after = this.settled(
      changed.with(this.places.knowledge, this.knowledge.id(checked.knowledge)),
      posts,
    );
    const what = (): string =>
      `${describe()}\n${proposer.state.member} ${describeOutcome(outcome)}`;
    const { violation } = checked;
    moves.push(
      violation === undefined ? { state: after, what } : { state: after, what, violation },
    );
  }

  /** The state with more asks under way, and without those that can never do anything any more. */
  private settled(state: State, posts: readonly number[]): State {
    const { network } = this.places;
    const before = this.networks.of(state[network] as number);
    const all = posts.length === 0 ? before : [...new Set([...before, ...posts])];
    const alive = all.filter((message) => this.isLive(state, message)).sort((a, b) => a - b);
    return state.with(network, this.networks.id(alive));
  }

  /**
   * A request is kept while it can change its guardian, now or later, or the answer can change the proposer. An
   * answer that changes nothing when it comes never will: its round is over, or has counted it.
   */
  private isLive(state: State, messageId: number): boolean {
    const message = this.posts.of(messageId);
    const acceptor = this.names.indexOf(message.to);
    if (!('ask' in message.body)) return false;
    if (state[this.places.saved + acceptor] !== 0 || state[this.places.reseeds] !== 0) return true;
    const before = state[acceptor] as number;
    if (!isObsolete(this.keepers.of(before), message.body.ask)) return true;
    const actor = this.actorOf(message.from);
    const proposer = state[this.places.lives + actor] as number;
    return this.reactions
      .atKeeper(before, messageId)
      .some(
        ({ part, posts }) =>
          part !== before ||
          (actor >= 0 &&
            posts.some((answer) =>
              this.reactions
                .atLife(proposer, answer)
                .some((each) => each.part !== proposer || each.posts.length > 0),
            )),
      );
  }

  /** Plays choices from the start and tells them. */
  tell(choices: readonly number[]): readonly string[] {
    let state = this.start;
    return choices.flatMap((choice) => {
      const move = this.from(state)[choice] as Move;
      state = move.state;
      return move.what().split('\n');
    });
  }
}
