/**
 * Derives the current authorities: those of the genesis, or the successors that a majority of the previous authorities
 * voted for. The result does not depend on the order in which votes arrive.
 */

import type { MemberId } from '../crypto/types.ts';
import type { SignedAuthorities } from '../entries/types.ts';

/** A proposed list of authorities, with the votes for it. */
interface AuthoritiesProposal {
  readonly sequence: number;
  readonly name: string;
  readonly authorities: readonly MemberId[];
  readonly votes: Map<MemberId, SignedAuthorities>;
  /**
   * True once a majority of a preceding list of authorities has voted for this list. The preceding list must be that of
   * the genesis, or have been elected in the same way.
   */
  hasMajority: boolean;
}

/** A list of authorities that was in force, with the votes that elected it. */
interface ElectedAuthorities {
  readonly authorities: readonly MemberId[];
  readonly votes: readonly SignedAuthorities[];
}

/** The succession of authorities. */
export class Authorities {
  readonly #genesisTerm: ElectedAuthorities;
  /** The proposed lists, by sequence and then by their joined keys. */
  readonly #proposals = new Map<number, Map<string, AuthoritiesProposal>>();
  /** The lists that won a majority, by sequence. There can be several if an authority voted for two. */
  readonly #electedLists = new Map<number, AuthoritiesProposal[]>();
  readonly #allAuthorities: Set<MemberId>;
  #terms: readonly ElectedAuthorities[];

  constructor(first: readonly MemberId[]) {
    this.#genesisTerm = { authorities: first, votes: [] };
    this.#allAuthorities = new Set(first);
    this.#terms = [this.#genesisTerm];
  }

  /** The current authorities. */
  get current(): readonly MemberId[] {
    return (this.#terms.at(-1) as ElectedAuthorities).authorities;
  }

  /**
   * Every key that the genesis or any valid chain of votes made an authority. This set only grows, so irreversible
   * decisions can depend on it.
   */
  get ever(): ReadonlySet<MemberId> {
    return this.#allAuthorities;
  }

  /** The sequence number of the current list of authorities. It rises by one with each new list. */
  get sequence(): number {
    return this.#terms.length;
  }

  /** The current authorities that have voted for this list as their successors. */
  votersFor(authorities: readonly MemberId[]): readonly MemberId[] {
    const votes = this.#proposals.get(this.sequence + 1)?.get(authorities.join())?.votes;
    return this.current.filter((voter) => votes?.has(voter) === true);
  }

  /** Adds a vote whose signature was verified. True if the current authorities changed. */
  add(vote: SignedAuthorities): boolean {
    const proposal = this.#ensureProposal(vote);
    if (proposal.votes.has(vote.writer)) return false;
    proposal.votes.set(vote.writer, vote);
    this.#markElected(proposal);
    if (!proposal.hasMajority) return false;
    const before = this.current;
    this.#terms = this.#succession();
    return this.current.join() !== before.join();
  }

  /**
   * The votes that appointed an authority, oldest first. Empty if the genesis names it; undefined if it is not current.
   */
  votesFor(authority: MemberId): readonly SignedAuthorities[] | undefined {
    if (!this.current.includes(authority)) return undefined;
    const firstTermIndex = this.#terms.findIndex(({ authorities }) =>
      authorities.includes(authority),
    );
    return this.#terms.slice(0, firstTermIndex + 1).flatMap(({ votes }) => votes);
  }

  #ensureProposal({ body: { sequence, authorities } }: SignedAuthorities): AuthoritiesProposal {
    const proposals = this.#proposals.get(sequence) ?? new Map<string, AuthoritiesProposal>();
    this.#proposals.set(sequence, proposals);
    const proposalKey = authorities.join();
    const known = proposals.get(proposalKey);
    if (known !== undefined) return known;
    const proposal = {
      sequence,
      name: proposalKey,
      authorities,
      votes: new Map(),
      hasMajority: false,
    };
    proposals.set(proposalKey, proposal);
    return proposal;
  }

  /**
   * Sets `hasMajority` on a proposed list of authorities if it has a majority, and then on the later lists that depend on
   * it. Avoids recursion.
   */
  #markElected(first: AuthoritiesProposal): void {
    const proposalsToCheck = [first];
    for (let next = proposalsToCheck.pop(); next !== undefined; next = proposalsToCheck.pop()) {
      const { sequence, authorities, votes } = next;
      if (
        next.hasMajority ||
        !this.#precedingLists(sequence).some((voters) => isElected(voters, votes))
      ) {
        continue;
      }
      next.hasMajority = true;
      this.#electedLists.set(sequence, [...(this.#electedLists.get(sequence) ?? []), next]);
      for (const authority of authorities) this.#allAuthorities.add(authority);
      for (const after of this.#proposals.get(sequence + 1)?.values() ?? [])
        proposalsToCheck.push(after);
    }
  }

  /** The valid lists of authorities that may elect the list with this sequence number. */
  #precedingLists(sequence: number): readonly (readonly MemberId[])[] {
    if (sequence === 2) return [this.#genesisTerm.authorities];
    return (this.#electedLists.get(sequence - 1) ?? []).map(({ authorities }) => authorities);
  }

  #succession(): readonly ElectedAuthorities[] {
    const terms: ElectedAuthorities[] = [this.#genesisTerm];
    for (let last = this.#genesisTerm; ;) {
      const next = this.#electedTerm(last.authorities, terms.length + 1);
      if (next === undefined) return terms;
      terms.push(next);
      last = next;
    }
  }

  /**
   * The list of authorities that `voters` elected. If double votes gave two lists a majority, every node picks the one
   * that sorts first.
   */
  #electedTerm(voters: readonly MemberId[], sequence: number): ElectedAuthorities | undefined {
    const electedProposals = (this.#electedLists.get(sequence) ?? [])
      .filter(({ votes }) => isElected(voters, votes))
      .sort((one, other) => (one.name < other.name ? -1 : 1));
    const [first] = electedProposals;
    if (first === undefined) return undefined;
    const { authorities, votes } = first;
    return { authorities, votes: voters.flatMap((voter) => votes.get(voter) ?? []) };
  }
}

/** True if more than half of `voters` have a vote in `votes`. */
function isElected(voters: readonly MemberId[], votes: AuthoritiesProposal['votes']): boolean {
  return voters.filter((voter) => votes.has(voter)).length * 2 > voters.length;
}
