// A model of the rules in cluster/checkpoints/vote.ts: two bases, a few rounds, one Byzantine voter, and every order of
// events. The Byzantine member has signed everything, and shows each member what it likes. A member acts on any part of
// what was signed.
import { checkpointQuorum } from '../../../packages/core/src/checkpoint/index.ts';

/** The rules, or a variant of them. */
export interface VotingRules {
  readonly quorum: (voters: number) => number;
  /** A member supports one base per round. */
  readonly supportsOnce: boolean;
  /** A member votes only for what a quorum supports. */
  readonly needsSupport: boolean;
  /** A member does not vote in a round that it has left. */
  readonly votesInOrder: boolean;
  /** When a member that has voted may support the other base. */
  readonly unlocks: 'on later support' | 'on any support' | 'always' | 'never' | 'once beaten';
}

export const votingRules: VotingRules = {
  quorum: checkpointQuorum,
  supportsOnce: true,
  needsSupport: true,
  votesInOrder: true,
  unlocks: 'on later support',
};

/** What an honest member has signed, one bit per choice. */
interface Member {
  readonly supports: number;
  readonly votes: number;
}

type State = readonly Member[];

/** A choice is a number: twice the round, from 0, plus the base. */
const roundOf = (choice: number): number => choice >> 1;
const baseOf = (choice: number): number => choice & 1;
const has = (bits: number, choice: number): boolean => (bits & (1 << choice)) !== 0;
/** The highest choice among the bits, or -1. */
const highestChoice = (bits: number): number => 31 - Math.clz32(bits);

/** The result of a search. */
export interface ExploreResult {
  readonly states: number;
  /**
   * `fork`: both bases are decided. `deadlock`: the honest members cannot decide in a further round without the
   * Byzantine member.
   */
  readonly problem?: 'fork' | 'deadlock';
  readonly trace: readonly string[];
}

class Voting {
  readonly #rules: VotingRules;
  readonly #quorum: number;
  readonly #choices: readonly number[];

  constructor(rules: VotingRules, voters: number, rounds: number) {
    this.#rules = rules;
    this.#quorum = rules.quorum(voters);
    this.#choices = Array.from({ length: 2 * rounds }, (_, choice) => choice);
  }

  /** The states that one more signature leads to. */
  *next(state: State): Generator<readonly [string, State]> {
    for (const [at, member] of state.entries()) {
      for (const choice of this.#choices) {
        const label = `${'XY'[baseOf(choice)]} in round ${roundOf(choice) + 1}`;
        const { supports, votes } = member;
        if (this.#maySupport(state, member, choice))
          yield [
            `${at} supports ${label}`,
            state.with(at, { votes, supports: supports | (1 << choice) }),
          ];
        if (this.#mayVote(state, member, choice))
          yield [
            `${at} votes for ${label}`,
            state.with(at, { supports, votes: votes | (1 << choice) }),
          ];
      }
    }
  }

  problemOf(state: State): ExploreResult['problem'] {
    const decided = this.#choices.filter((choice) => this.#hasQuorum(state, 'votes', choice));
    if (new Set(decided.map(baseOf)).size > 1) return 'fork';
    const canProgress = (base: number): boolean =>
      state.filter((member) => this.#isFree(state, member, base)).length >= this.#quorum;
    return canProgress(0) || canProgress(1) ? undefined : 'deadlock';
  }

  #hasQuorum(state: State, kind: keyof Member, choice: number): boolean {
    return state.filter((member) => has(member[kind], choice)).length + 1 >= this.#quorum;
  }

  #maySupport(state: State, member: Member, choice: number): boolean {
    if (!this.#rules.needsSupport || has(member.supports, choice)) return false;
    const minRound =
      roundOf(highestChoice(member.supports | member.votes)) + Number(this.#rules.supportsOnce);
    return roundOf(choice) >= minRound && this.#isFree(state, member, baseOf(choice));
  }

  #mayVote(state: State, member: Member, choice: number): boolean {
    const { needsSupport, votesInOrder } = this.#rules;
    if (roundOf(choice) <= roundOf(highestChoice(member.votes))) return false;
    if (votesInOrder && roundOf(choice) < roundOf(highestChoice(member.supports))) return false;
    if (needsSupport) return this.#hasQuorum(state, 'supports', choice);
    return this.#isFree(state, member, baseOf(choice));
  }

  /** True if the member's last vote does not keep it from this base. */
  #isFree(state: State, member: Member, base: number): boolean {
    const voted = highestChoice(member.votes);
    const { unlocks } = this.#rules;
    if (voted < 0 || baseOf(voted) === base || unlocks === 'always') return true;
    if (unlocks === 'once beaten') return this.#seemsBeaten(state, voted);
    const after = unlocks === 'on later support' ? roundOf(voted) : -1;
    const releasesLock = (choice: number): boolean =>
      baseOf(choice) === base &&
      roundOf(choice) > after &&
      this.#hasQuorum(state, 'supports', choice);
    return unlocks !== 'never' && this.#choices.some(releasesLock);
  }

  /**
   * The Byzantine member shows a vote for something else, so it seems that only honest members can still vote for this
   * choice.
   */
  #seemsBeaten(state: State, choice: number): boolean {
    const possible = state.filter(
      ({ votes }) => has(votes, choice) || roundOf(highestChoice(votes)) < roundOf(choice),
    );
    return possible.length < this.#quorum;
  }
}

/** Visits all states breadth first, up to the order of members. It stops at the first problem of the given kinds. */
export function exploreVoting(
  rules: VotingRules,
  { voters, rounds }: { readonly voters: number; readonly rounds: number },
  kinds: readonly ExploreResult['problem'][] = ['fork', 'deadlock'],
): ExploreResult {
  const voting = new Voting(rules, voters, rounds);
  const first: State = Array.from({ length: voters - 1 }, () => ({ supports: 0, votes: 0 }));
  const keyOf = (state: State): string =>
    String.fromCharCode(...state.map(({ supports, votes }) => (supports << 8) | votes).sort());
  const seen = new Set([keyOf(first)]);
  const queue = [{ state: first, trace: [] as readonly string[] }];
  for (const { state, trace } of queue) {
    const problem = voting.problemOf(state);
    if (problem !== undefined && kinds.includes(problem))
      return { states: seen.size, problem, trace };
    for (const [step, next] of voting.next(state)) {
      const key = keyOf(next);
      if (!seen.has(key)) queue.push({ state: next, trace: [...trace, step] });
      seen.add(key);
    }
  }
  return { states: seen.size, trace: [] };
}
