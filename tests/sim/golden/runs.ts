// Runs whose whole history is recorded. A refactoring must leave their hashes unchanged.
import {
  mixFaults,
  Random,
  type Script,
  simulate,
  survivableFaultEvents,
} from '@hedgerow/core/testing';
import { mainMix } from '@hedgerow/node-agent/testing';

/** One run: how it is made, by name, and its seed. */
export interface GoldenRun {
  readonly kind: 'swarm' | 'main' | 'chosen';
  readonly seed: number;
}

/** What a run came to. */
export interface GoldenResult extends GoldenRun {
  /** 16 hex digits. */
  readonly hash: string;
  readonly steps: number;
}

const halfHourMs = 1_800_000;

/** Seeds of the swarm with every kind of trouble that needs guardians. */
const guardianFaults = ['leave', 'wrongForget', 'equivocate'] as const;

/** All runs, in the order in which they are stored. */
export const goldenRuns: readonly GoldenRun[] = [
  ...seeds('swarm', 700, 24),
  ...seeds('main', 1, 16),
  ...seeds('chosen', 4_000, 10),
  // Offline blocks and handovers, which the first 16 seeds of the main mix do not reach.
  ...[25, 89, 110, 109, 127].map((seed) => ({ kind: 'main' as const, seed })),
];

function seeds(kind: GoldenRun['kind'], first: number, count: number): readonly GoldenRun[] {
  return Array.from({ length: count }, (_, at) => ({ kind, seed: first + at }));
}

/** Plays one. */
export function play({ kind, seed }: GoldenRun): GoldenResult {
  const { hash, steps } = simulateOne(kind, seed);
  return { kind, seed, hash, steps };
}

function simulateOne(kind: GoldenRun['kind'], seed: number): ReturnType<typeof simulate> {
  if (kind === 'main') {
    const { script, options } = mainMix(seed);
    return simulate(script, options);
  }
  const isChosen = kind === 'chosen';
  const faults = mixFaults(new Random(seed, 9), isChosen ? guardianFaults : []);
  const nodes = isChosen ? 7 + (seed % 4) : 3 + (seed % 5);
  const script: Script = { seed, nodes, lastsMs: halfHourMs, events: { faults } };
  return simulate(script, isChosen ? { faultEvents: survivableFaultEvents } : {});
}
