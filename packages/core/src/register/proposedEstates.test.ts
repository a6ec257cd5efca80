// Estates in a small cluster of guardians, written by their owner.
import { encode } from 'cborg';
import { describe, expect, it } from 'vitest';
import type { Change, Estate } from '../estate/index.ts';
import {
  openProposer,
  type ProposerState,
  type ProposerStep,
  propose,
  proposerStep,
} from './index.ts';
import { commit, initialEstate, owner, rulesOf, withFourGuardians } from './testEstates.ts';

describe('a register kept by guardians', () => {
  const rules = rulesOf(owner);
  type Step = ProposerStep<Estate, Change>;
  const write = (state: ProposerState<Estate, Change>, index: number): Step => {
    const base = state.current?.digest as string;
    return propose(rules, state, { kind: 'write', changes: [commit(index)], base });
  };
  const timeout = (step: Step): Step => proposerStep(rules, step.state, { type: 'timeout' });

  it('reads, then writes in one round trip with a message to each guardian', () => {
    const { cluster, state } = withFourGuardians();
    const fresh = openProposer<Estate, Change>(owner, owner, 'n2', state.set);
    const read = cluster.run(owner, propose(rules, fresh, { kind: 'read' }));
    expect(read.outcome).toMatchObject({ kind: 'decided' });
    cluster.requests = [];
    const written = cluster.run(owner, write(read.state, 0));
    expect(cluster.requests.map(({ to, ask }) => `${to} ${ask.type}`).sort()).toEqual(
      ['a', 'b', 'c', 'd'].map((member) => `${member} accept`),
    );
    expect(written.outcome).toMatchObject({ kind: 'decided' });
    const holdings = written.state.current?.cell.value.holdings ?? [];
    expect(holdings.map(({ use }) => use)).toContain('committed');
  });

  it('is writable without one of four guardians, and without two the write waits until they return', () => {
    const { cluster, state } = withFourGuardians();
    cluster.silent.add('a');
    const one = cluster.run(owner, write(state, 0));
    expect(one.outcome).toMatchObject({ kind: 'decided' });
    cluster.silent.add('b');
    let step = cluster.run(owner, write(one.state, 1));
    for (let count = 0; count < 20; count += 1) {
      expect(step.outcome).toBeUndefined();
      step = timeout(step);
    }
    cluster.silent.clear();
    expect(cluster.run(owner, timeout(step)).outcome).toMatchObject({ kind: 'decided' });
  });

  it("without a quorum makes a non-owner's read fail with a reason, and is readable again afterwards", () => {
    const { cluster, state } = withFourGuardians();
    for (const member of ['a', 'b']) cluster.silent.add(member);
    const other = openProposer<Estate, Change>(owner, 'h', 'k', state.set);
    let step = cluster.run('h', propose(rulesOf('h'), other, { kind: 'read' }));
    for (let count = 0; step.outcome === undefined; count += 1) {
      expect(count).toBeLessThan(20);
      step = proposerStep(rulesOf('h'), step.state, { type: 'timeout' });
    }
    expect(step.outcome).toEqual({
      kind: 'unreachable',
      reason: 'fewer than 3 of 4 guardians of the register of x (epoch 3) answered',
    });
    cluster.silent.clear();
    const again = cluster.run('h', propose(rulesOf('h'), step.state, { kind: 'read' }));
    expect(again.outcome).toMatchObject({ kind: 'decided' });
  });

  it('makes a proposer throw if it starts a second goal during the first', () => {
    const { state } = withFourGuardians();
    const step = write(state, 0);
    expect(() => write(step.state, 1)).toThrow('in work');
  });

  it('collects votes for a read only if a proof is requested', () => {
    const { cluster, state } = withFourGuardians();
    const bare = cluster.run(owner, propose(rules, state, { kind: 'read' }));
    const proven = cluster.run(owner, propose(rules, state, { kind: 'read', proof: true }));
    const votesOf = ({ outcome }: Step): number | undefined =>
      outcome?.kind === 'decided' ? outcome.value.votes?.length : undefined;
    expect(votesOf(bare)).toBeUndefined();
    expect(votesOf(proven)).toBe(3);
  });

  it('is written with messages whose size does not grow with the number of grant partners', () => {
    const sizes = [10, 1000].map((members) => {
      const out = Object.fromEntries(Array.from({ length: members }, (_, i) => [`m${i}`, 1]));
      const { cluster, state } = withFourGuardians({ ...initialEstate(), out });
      const goal = { kind: 'write' as const, changes: [commit(0)] };
      cluster.run(owner, propose(rulesOf(owner), state, goal));
      return encode(cluster.requests[0]?.ask).length;
    });
    expect(sizes[0]).toBe(sizes[1]);
    expect(sizes[0]).toBeLessThan(600);
  });
});
