// Estates in a small cluster of guardians, for tests: real digests and signatures, a network without faults.
import { fakeSigner, fakeVerify } from '../crypto/index.ts';
import { type Change, type Estate, firstEstate, type Guardian } from '../estate/index.ts';
import { setOf } from './fixtures.ts';
import {
  type AcceptorState,
  type Answer,
  type Ask,
  acceptorStep,
  bornRecord,
  enlistedRecord,
  estateRules,
  type Goal,
  openAcceptor,
  openProposer,
  type ProposerState,
  type ProposerStep,
  propose,
  proposerStep,
  type Rules,
} from './index.ts';

/** The test cluster's id. */
export const network = 'sha256:test';
/** The owner of the estate under test. */
export const owner = 'x';
/** The register's first guardian, which is the owner itself. */
export const initialGuardian: Guardian = { member: owner, store: 'sx' };

/** The rules by which a member votes and proposes. */
export function rulesOf(member: string): Rules<Estate, Change> {
  return estateRules(network, fakeSigner(member), fakeVerify);
}

/** Guardians that answer at once, unless they are silent. */
export class Cluster {
  /** The acceptors, keyed by member and epoch, as in `a 3`. */
  readonly acceptors: Map<string, AcceptorState<Estate, Change>> = new Map();
  readonly silent: Set<string> = new Set();
  requests: { readonly to: string; readonly ask: Ask<Estate, Change> }[] = [];

  constructor(estate: Estate) {
    const cell = { version: 0, mark: '', value: estate };
    const record = bornRecord(rulesOf(owner), owner, initialGuardian, cell);
    this.acceptors.set(`${owner} 1`, openAcceptor(record));
  }

  /** Delivers messages until none are left. Returns the step that ended the goal, or else the last step. */
  run(
    member: string,
    first: ProposerStep<Estate, Change>,
  ): ProposerStep<Estate, Change> & { readonly state: ProposerState<Estate, Change> } {
    let step = first;
    const queue = [...first.effects];
    let outcome = first.outcome;
    for (let effect = queue.shift(); effect !== undefined; effect = queue.shift()) {
      this.requests.push({ to: effect.to, ask: effect.message });
      for (const answer of this.answers(member, effect.to, effect.message)) {
        step = proposerStep(rulesOf(member), step.state, {
          type: 'answer',
          from: effect.to,
          answer,
        });
        outcome ??= step.outcome;
        queue.push(...step.effects);
      }
    }
    return outcome === undefined ? step : { ...step, outcome };
  }

  private answers(
    from: string,
    to: string,
    request: Ask<Estate, Change>,
  ): readonly Answer<Estate>[] {
    if (this.silent.has(to)) return [];
    const key = `${to} ${request.epoch}`;
    let acceptor = this.acceptors.get(key);
    if (acceptor === undefined) {
      if (request.type !== 'enlist') return [];
      const guardian = { member: to, store: `s${to}` };
      acceptor = openAcceptor(enlistedRecord(owner, guardian, request.set, request.previous));
    }
    let step = acceptorStep(rulesOf(to), acceptor, { type: 'ask', from, ask: request });
    const effects = [...step.effects];
    if (step.state.flight !== undefined) {
      step = acceptorStep(rulesOf(to), step.state, { type: 'persisted' });
      effects.push(...step.effects);
    }
    this.acceptors.set(key, step.state);
    return effects.flatMap((each) => (each.type === 'send' ? [each.message] : []));
  }
}

/** Returns an estate that has one whole pool in reserve. */
export function initialEstate(): Estate {
  return firstEstate(owner, [
    { pool: 'p', prefix: '10.0.0.0/24', version: 1, record: '1'.repeat(64), use: 'reserve' },
  ]);
}

/** Commits one of sixteen blocks. */
export function commit(index: number): Change {
  return { kind: 'commit', pool: 'p', block: `10.0.0.${index * 16}/28` };
}

/** Sets up the owner `x` with four other guardians, which have already promised its next ballot. */
export function withFourGuardians(estate: Estate = initialEstate()): {
  cluster: Cluster;
  state: ProposerState<Estate, Change>;
} {
  const cluster = new Cluster(estate);
  let state = openProposer<Estate, Change>(owner, owner, 'n', setOf(1, owner));
  for (const next of [setOf(2, owner, 'a', 'b'), setOf(3, 'a', 'b', 'c', 'd')]) {
    const goal: Goal<Change> = { kind: 'move', next };
    const reconfigured = cluster.run(owner, propose(rulesOf(owner), state, goal));
    if (reconfigured.outcome?.kind !== 'decided')
      throw new Error(`the move ended ${reconfigured.outcome?.kind}`);
    state = reconfigured.state;
  }
  cluster.requests = [];
  return { cluster, state };
}
