// The runs behind the report: seeds of the main mix, each recorded once.
import { Coverage, type FaultName, faultNames, simulate } from '@hedgerow/core/testing';
import { featuresOf, mainMix } from '../../../packages/node-agent/src/testing/mainMix.ts';
import { checkpointCounts } from './checkpointCounts.ts';
import type { Counts } from './excused.ts';

type CountKind = 'features' | 'faults' | 'crashes' | 'excused' | 'checkpoints';

/** The first run of a seed, as JSON. */
export interface SeedResult extends Readonly<Record<CountKind, Counts>> {
  readonly seed: number;
  readonly steps: number;
  readonly simulatedMs: number;
  readonly failure?: string;
}

/** Runs one seed. An exception counts as a failure. */
export function runSeed(seed: number): SeedResult {
  const { script, options } = mainMix(seed);
  const features = featuresOf(seed).map((name) => [name, 1] as const);
  try {
    const { violation, cluster, steps, simulatedMs } = simulate(script, options);
    return {
      ...{ seed, steps, simulatedMs, features },
      ...(violation && {
        failure: `${violation.invariant} at ${Math.round(violation.atMs / 1_000)} s: ${violation.message.split('\n')[0]}`,
      }),
      faults: [...cluster.coverage.faults],
      crashes: [...cluster.coverage.crashes],
      excused: [...cluster.excused],
      checkpoints: [...checkpointCounts(cluster)],
    };
  } catch (error) {
    const none = { faults: [], crashes: [], excused: [], checkpoints: [] };
    return {
      seed,
      steps: 0,
      simulatedMs: 0,
      features,
      ...none,
      failure: `exception: ${String(error).split('\n')[0]}`,
    };
  }
}

/** One kind of counts, added up by name. */
export function totals(
  results: readonly SeedResult[],
  kind: CountKind,
): ReadonlyMap<string, number> {
  const sums = new Map<string, number>();
  for (const [name, count] of results.flatMap((result) => result[kind]))
    sums.set(name, (sums.get(name) ?? 0) + count);
  return sums;
}

/** The faults and crashes of all runs. */
export function coverageOf(results: readonly SeedResult[]): Coverage {
  const coverage = new Coverage();
  for (const kind of ['faults', 'crashes'] as const)
    for (const [name, count] of totals(results, kind)) coverage[kind].set(name, count);
  return coverage;
}

/** The kinds of faults that never occurred. */
export function missingFaults({ faults }: Coverage): readonly FaultName[] {
  return faultNames.filter((name) => !faults.has(name));
}
