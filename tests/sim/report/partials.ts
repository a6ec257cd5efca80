// Counts of several long runs, added up.
import { Coverage, type Script, simulate, type Violation } from '@hedgerow/core/testing';
import { addTo, type Broken, type Swarm } from './measure.ts';
import { nightlyRun } from './nightlyMix.ts';

/** What one process counted, as JSON. */
export interface Partial {
  readonly seeds: number;
  readonly steps: number;
  readonly simulatedMs: number;
  /** Milliseconds of processor time. */
  readonly processorMs: number;
  readonly faults: readonly (readonly [string, number])[];
  readonly crashes: readonly (readonly [string, number])[];
  /** What documented limits broke, by invariant. */
  readonly excused: readonly (readonly [string, number])[];
  /** See `checkpointCounts`. */
  readonly checkpoints?: readonly (readonly [string, number])[];
  readonly violations: readonly {
    readonly seed: number;
    readonly violation: Pick<Violation, 'invariant' | 'message'>;
    /** What was run: the mix of a seed may have changed since. */
    readonly script: Script;
  }[];
}

/** The code may have been fixed during a long run, so each failed seed runs again and counts only if it still fails. */
function again({ seed, script }: Partial['violations'][number]): readonly Broken[] {
  const { violation } = simulate(script, nightlyRun(seed).options);
  return violation === undefined ? [] : [{ seed, violation }];
}

/** One swarm out of all. */
export function addUp(partials: readonly Partial[]): Swarm {
  const coverage = new Coverage();
  const sum = (of: (each: Partial) => number): number =>
    partials.reduce((total, each) => total + of(each), 0);
  for (const { faults, crashes } of partials) {
    const other = new Coverage();
    for (const [name, count] of faults) other.faults.set(name, count);
    for (const [name, count] of crashes) other.crashes.set(name, count);
    coverage.merge(other);
  }
  const excused = new Map<string, number>();
  for (const partial of partials) addTo(excused, partial.excused);
  return {
    excused,
    seeds: sum((each) => each.seeds),
    steps: sum((each) => each.steps),
    simulatedHours: sum((each) => each.simulatedMs) / 3_600_000,
    coverage,
    violations: partials.flatMap(({ violations }) => violations.flatMap(again)),
  };
}
