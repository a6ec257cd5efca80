// A fixed set of seeds with random faults and every checker. Some run twice, and must have equal histories.
import {
  allCheckers,
  type FaultName,
  mixFaults,
  type Outcome,
  Random,
  simulate,
} from '@hedgerow/core/testing';
import { describe, expect, it } from 'vitest';
import { claimsRunDir } from '../../packages/node-agent/src/testing/claimsRunDir.ts';
import { sample } from '../support/sample.ts';

const batches = 5;
const perBatch = 10;
const firstSeeds = Array.from({ length: batches }, (_, at) => at * perBatch);

/** Every n-th seed runs with the real claims and the agent's own block keeper: `npm run sim -- --claims`. */
const realEvery = 10;

/** In every n-th seed, members may leave. */
const leaveEvery = 5;

/** In every n-th seed, a fault may delete the symlinks of a run directory, whether simulated or real. */
const tidyEvery = 6;

function run(seed: number): Outcome {
  const also: FaultName[] = seed % leaveEvery === 4 ? ['leave'] : [];
  if (seed % tidyEvery === 0) also.push('tidyRun');
  const faults = mixFaults(new Random(seed, 9), also);
  const options = seed % realEvery === 0 ? { runDir: claimsRunDir } : {};
  return simulate({ seed, nodes: 3 + (seed % 5), lastsMs: 1_800_000, events: { faults } }, options);
}

function told({ violation }: Outcome, seed: number): string {
  if (violation === undefined) return '';
  return `seed ${seed}: ${violation.invariant}: ${violation.message}`;
}

describe('random faults break no invariant', () => {
  it.each(sample(firstSeeds, batches))('seeds from %i on', (first) => {
    for (let seed = first; seed < first + perBatch; seed += 1) {
      expect(told(run(seed), seed)).toBe('');
    }
  });
});

describe('a simulation is deterministic', () => {
  it.each([7, 113])('seed %i twice gives the same hash', (seed) => {
    expect(run(seed).hash).toBe(run(seed).hash);
  });

  it('replaying the recorded events of a run gives the same hash', () => {
    const first = run(11);
    expect(simulate(first.listed).hash).toBe(first.hash);
  });
});

describe('the real run directory under the simulator', () => {
  it('is deterministic', () => {
    expect(run(realEvery).hash).toBe(run(realEvery).hash);
  });

  it('fails the check that allocations survive a crash (S5) if it loses its claims when the agent restarts', () => {
    const forgetful: typeof claimsRunDir = (...parts) => {
      const real = claimsRunDir(...parts);
      const started = real.agentStarted.bind(real);
      let starts = 0;
      real.agentStarted = () => {
        starts += 1;
        if (starts > 1) real.wipe();
        return started();
      };
      return real;
    };
    const script = { seed: 3, nodes: 3, lastsMs: 1_800_000, events: { faults: { crash: 20 } } };
    const options = { checkers: () => allCheckers().filter(({ invariant }) => invariant === 'S5') };
    const broken = simulate(script, { ...options, runDir: forgetful });
    expect(broken.violation?.message).toContain('now holds nothing');
    expect(simulate(script, { ...options, runDir: claimsRunDir }).violation).toBe(undefined);
  });
});

describe('a Byzantine member', () => {
  it.each([3, 5, 8])('that equivocates is reported, and harms no other member, seed %i', (seed) => {
    const faults = { ...mixFaults(new Random(seed, 9)), equivocate: 6 };
    const outcome = simulate({ seed, nodes: 5, lastsMs: 1_800_000, events: { faults } });
    expect(told(outcome, seed)).toBe('');
  });
});
