// A model of the rules in cluster/checkpoints/trust.ts. One member signs a false checkpoint with its own key and two that it has admitted.
// Honest members that take it report it to others. The model tries every guardian set and every set of connections.

/** The rules, or a variant of them. */
export interface WitnessRules {
  readonly leastWitnesses: number;
  /** A sponsor and the members that it admitted count once. */
  readonly groupsBySponsor: boolean;
  /** A quorum of guardians with another checkpoint keeps a node from taking this one. */
  readonly guardiansObject: boolean;
  /** So many of four guardians confirm a checkpoint. */
  readonly confirming: number;
  /** Who vouches alone for a node without guardians. */
  readonly joiningTrusts: 'its sponsor' | 'any member';
}

export const witnessRules: WitnessRules = {
  leastWitnesses: 2,
  groupsBySponsor: true,
  guardiansObject: true,
  confirming: 3,
  joiningTrusts: 'its sponsor',
};

export type ByzantineRole = 'founder' | 'sponsor';

const honest = ['a', 'b', 'c', 'joined'];
const sybilKeys = ['key1', 'key2'];
const members = ['founder', 'sponsor', ...honest, ...sybilKeys];
const guardiansQuorum = 3;

/** What one node sees. Without `guardians` it is joining. */
interface NodeScenario {
  readonly node: string;
  readonly guardians?: readonly string[];
  readonly connected: readonly string[];
}

function subsets(all: readonly string[]): readonly (readonly string[])[] {
  return Array.from({ length: 2 ** all.length }, (_, bits) =>
    all.filter((_, at) => (bits >> at) & 1),
  );
}

function* enumerateScenarios(node: string): Generator<NodeScenario> {
  const others = subsets(members.filter((member) => member !== node));
  for (const connected of others) {
    yield { node, connected };
    for (const guardians of others)
      if (guardians.length === 4) yield { node, guardians, connected };
  }
}

class ForgedCheckpointModel {
  readonly #rules: WitnessRules;
  readonly #liar: ByzantineRole;
  readonly #signers: readonly string[];
  /** The members that report the false checkpoint. */
  readonly having: Set<string>;

  constructor(rules: WitnessRules, byzantine: ByzantineRole) {
    this.#rules = rules;
    this.#liar = byzantine;
    this.#signers = [byzantine, ...sybilKeys];
    this.having = new Set(this.#signers);
  }

  takes({ node, guardians, connected }: NodeScenario): boolean {
    const { leastWitnesses, guardiansObject, confirming, joiningTrusts } = this.#rules;
    const reporting = connected.filter((member) => this.having.has(member));
    if (reporting.length === 0) return false;
    const witnesses = [...this.#signers, ...reporting];
    if (guardians === undefined) {
      if (joiningTrusts === 'any member' || witnesses.includes(this.#sponsorOf(node))) return true;
      return this.#independent(this.#signers) >= leastWitnesses;
    }
    if (guardians.filter((member) => witnesses.includes(member)).length >= confirming) return true;
    if (guardiansObject && this.#opposed(guardians, connected)) return false;
    return this.#independent(witnesses) >= leastWitnesses;
  }

  /** The cases that the guarantees page lists. */
  isKnownLimit({ node, guardians, connected }: NodeScenario): boolean {
    if (guardians === undefined)
      return this.#liar === 'founder' || this.#sponsorOf(node) === this.#liar;
    if (guardians.filter((member) => this.having.has(member)).length >= guardiansQuorum)
      return true;
    return this.#liar === 'founder' && !this.#opposed(guardians, connected);
  }

  #opposed(guardians: readonly string[], connected: readonly string[]): boolean {
    const others = guardians.filter(
      (member) => connected.includes(member) && !this.having.has(member),
    );
    return others.length >= guardiansQuorum;
  }

  #sponsorOf(member: string): string {
    if (sybilKeys.includes(member)) return this.#liar;
    return member === 'joined' ? 'sponsor' : 'founder';
  }

  #independent(witnesses: readonly string[]): number {
    const isGrouped = (member: string): boolean =>
      this.#rules.groupsBySponsor && this.#sponsorOf(member) !== 'founder';
    return new Set(witnesses.map((each) => (isGrouped(each) ? this.#sponsorOf(each) : each))).size;
  }
}

/**
 * Tries each position of each honest node, before and after the member `joined` was deceived while it joined. Returns how many there are, and
 * the first in which a node takes the false checkpoint outside the known limits.
 */
export function exploreWitnesses(
  rules: WitnessRules,
  byzantine: ByzantineRole,
): { readonly positions: number; readonly deceived?: NodeScenario } {
  const model = new ForgedCheckpointModel(rules, byzantine);
  let positions = 0;
  for (const isJoinedDeceived of [false, true]) {
    if (isJoinedDeceived) model.having.add('joined');
    for (const node of members.filter((member) => !model.having.has(member))) {
      for (const scenario of enumerateScenarios(node)) {
        positions += 1;
        if (model.takes(scenario) && !model.isKnownLimit(scenario))
          return { positions, deceived: scenario };
      }
    }
  }
  return { positions };
}
