// A Byzantine guardian for randomized tests, which forges anything that its own key can sign. It remembers all
// messages, and builds from them promises and proposals that look as genuine as possible.
import { promiseStatement, verifyBasis } from './choice.ts';
import type {
  Accepted,
  Answer,
  Ask,
  Ballot,
  Basis,
  Cell,
  Grounds,
  Proof,
  Proposal,
  Reading,
} from './index.ts';
import { type Guardians, initialCell, owner, rulesOf, setOf } from './testGuardians.ts';

/** The source of a test's random choices. */
export interface RandomSource {
  /** True with this probability. */
  readonly chance: (probability: number) => boolean;
  readonly below: (limit: number) => number;
  /** Picks a random element of the list. */
  readonly pick: <T>(list: readonly [T, ...T[]]) => T;
}

/** The promises that the Byzantine guardian collected for one of its ballots. */
interface PrepareRound {
  readonly ballot: Ballot;
  readonly readings: Map<string, Reading>;
}

/** A Byzantine guardian that forges promises and proposals from the messages that it has seen. */
export class ByzantineGuardian {
  readonly #guardians: Guardians;
  readonly #names: readonly string[];
  readonly #draw: RandomSource;
  readonly #rules = rulesOf('d');
  readonly #rounds: [PrepareRound, ...PrepareRound[]];
  #highest = 1;
  /** The cells that this guardian has seen or invented. */
  readonly cells: [Cell<string>, ...Cell<string>[]] = [
    initialCell,
    { version: 9, mark: '', value: 'lie' },
  ];
  /** The proposals of other members that this guardian has seen. */
  readonly proposals: Proposal[] = [];
  /** The proofs of decided cells that this guardian has seen. */
  readonly proofs: Proof[] = [];

  /** Creates the Byzantine guardian, whose member id is always `d`. */
  constructor(guardians: Guardians, names: readonly string[], draw: RandomSource) {
    this.#guardians = guardians;
    this.#names = names;
    this.#draw = draw;
    const ballot = { counter: 1, proposer: 'd', bootNonce: 'lies' };
    this.#rounds = [{ ballot, readings: new Map() }];
  }

  /** Collects promises from the other guardians, and uses them for an arbitrary proposal. */
  propose(): void {
    const { ballot } = this.#prepare();
    for (let attempt = 0; attempt < 6; attempt += 1) {
      const cell = this.#draw.pick(this.cells);
      const body = { kind: 'whole' as const, cell, basis: this.#basis(ballot) };
      const request = {
        ...this.#signProposal(ballot, cell),
        owner,
        epoch: 1,
        type: 'accept',
        body,
      } as const;
      for (const to of this.#others()) this.#guardians.answer('d', to, request);
    }
  }

  /** Returns this guardian's possibly forged answer to a prepare request. */
  promise({ ballot }: Ask<string, string> & { readonly type: 'prepare' }): Answer<string, string> {
    this.#observeBallot(ballot);
    const guardian = { member: 'd', store: 'sd' };
    const accepted = this.#draw.chance(0.5)
      ? this.#forgeJustified()
      : this.#forgeUnjustified(ballot);
    const signature = this.#rules.sign(promiseStatement(owner, 1, ballot, { guardian, accepted }));
    return { owner, epoch: 1, type: 'promise', ballot, guardian, accepted, signature };
  }

  #observeBallot({ counter }: Ballot): void {
    this.#highest = Math.max(this.#highest, counter);
  }

  #prepare(): PrepareRound {
    const counter = this.#highest + this.#draw.below(4);
    const ballot = { counter, proposer: 'd', bootNonce: `lies${this.#draw.below(3)}` };
    const round = this.#draw.chance(0.6)
      ? this.#draw.pick(this.#rounds)
      : { ballot, readings: new Map<string, Reading>() };
    if (!this.#rounds.includes(round)) this.#rounds.unshift(round);
    const request = { owner, epoch: 1, type: 'prepare', ballot: round.ballot, has: '' } as const;
    for (const to of this.#others()) {
      const answer = this.#guardians.answer('d', to, request);
      if (answer.type === 'refused') this.#observeBallot(answer.promised);
      if (answer.type !== 'promise') continue;
      const { cell, grounds: _, ...accepted } = answer.accepted;
      if (cell !== undefined) this.cells.push(cell);
      const { guardian, signature } = answer;
      round.readings.set(to, { guardian, accepted, signature });
    }
    return round;
  }

  /** Builds a cell with a justification from promises that this guardian received, or claims to have received. */
  #forgeJustified(): Accepted<string, string> {
    const { ballot } = this.#draw.pick(this.#rounds);
    const basis = this.#basis(ballot);
    const set = setOf(1, ...this.#names);
    const from = (cell: Cell<string>): Ballot | undefined =>
      verifyBasis(this.#rules, { owner, set }, ballot, this.#digest(cell), basis);
    const start =
      this.cells.find((cell) => from(cell) !== undefined) ?? this.#draw.pick(this.cells);
    const { version, mark, value } = start;
    const step = { changes: ['L'], mark };
    const hasStep = this.#draw.chance(0.5);
    const cell = hasStep ? { version: version + 1, mark, value: `${value}L` } : start;
    const justification: Grounds<string, string> = hasStep
      ? { basis, made: { of: start, step } }
      : { basis };
    return {
      ...this.#signProposal(ballot, cell),
      cell,
      from: from(start) ?? ballot,
      grounds: justification,
    };
  }

  /** Invents an arbitrary cell, as if it had been proposed a moment ago. */
  #forgeUnjustified(before: Ballot): Accepted<string, string> {
    const ballot = { ...this.#rounds[0].ballot, counter: Math.max(1, before.counter - 1) };
    const cell = this.#draw.pick(this.cells);
    return {
      ...this.#signProposal(ballot, cell),
      cell,
      from: this.#draw.pick(this.#ballots(ballot)),
    };
  }

  #basis(ballot: Ballot): Basis {
    const signedPromises = this.#signedPromises(ballot);
    const { ballot: earlier } = this.#draw.pick(this.#rounds);
    const [proof] = this.proofs.toReversed();
    return {
      kind: 'promises',
      readings: signedPromises,
      ...(proof !== undefined && this.#draw.chance(0.4) ? { proven: proof } : {}),
      ...(this.#draw.chance(0.4)
        ? { shown: { ballot: earlier, readings: this.#signedPromises(earlier) } }
        : {}),
    };
  }

  /** Returns the other guardians' promises for a ballot, with an arbitrary one of this guardian. */
  #signedPromises(ballot: Ballot): readonly Reading[] {
    const all = this.#rounds.find((each) => each.ballot === ballot)?.readings ?? new Map();
    const sample = [...all.values()].filter(() => this.#draw.chance(0.9));
    const guardian = { member: 'd', store: 'sd' };
    const { cell: _, ...forgedProposal } = this.#forgeUnjustified(ballot);
    const [proposal = forgedProposal] = this.proposals.toReversed();
    const from = this.#draw.pick(this.#ballots(ballot));
    const accepted = this.#draw.chance(0.5) ? forgedProposal : { ...proposal, from };
    const signature = this.#rules.sign(promiseStatement(owner, 1, ballot, { guardian, accepted }));
    return [...sample, { guardian, accepted, signature }];
  }

  #ballots(ballot: Ballot): readonly [Ballot, ...Ballot[]] {
    return [ballot, ...this.proposals.map((each) => each.ballot)];
  }

  #signProposal(ballot: Ballot, cell: Cell<string>): Proposal {
    const digest = this.#digest(cell);
    const statement = { kind: 'proposal' as const, owner, epoch: 1, ballot, digest };
    return { ballot, digest, signature: this.#rules.sign(statement) };
  }

  #digest(cell: Cell<string>): string {
    return this.#rules.digest(owner, 1, cell);
  }

  #others(): readonly string[] {
    return this.#names.filter((name) => name !== 'd' && this.#draw.chance(0.7));
  }
}
