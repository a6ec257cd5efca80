// The runs behind the report: seeds of all mixes, until every kind of fault has occurred.
import {
  Coverage,
  type FaultName,
  faultNames,
  type Script,
  simulate,
  type Violation,
} from '@hedgerow/core/testing';
import { checkpointFrom } from './checkpointMix.ts';
import { coalesceFrom } from './coalesceMix.ts';
import { growthFrom } from './growthMix.ts';
import { handoverFrom } from './handoverMix.ts';
import { lanFrom } from './lanMix.ts';
import { meshFrom } from './meshMix.ts';
import { namesFrom } from './namesMix.ts';
import { migrationFrom, nightlyRun, seedInTurn } from './nightlyMix.ts';
import { offlineFrom } from './offlineMix.ts';
import { outageFrom } from './outageMix.ts';
import { requestsFrom } from './requestMix.ts';
import { scarceFrom } from './scarceMix.ts';
import { smallFrom } from './smallMix.ts';

/** A seed that violated an invariant. */
export interface Broken {
  readonly seed: number;
  readonly violation: Pick<Violation, 'invariant' | 'message'>;
}

/** The totals of many runs. */
export interface Swarm {
  readonly seeds: number;
  readonly steps: number;
  readonly simulatedHours: number;
  readonly coverage: Coverage;
  readonly violations: readonly Broken[];
  /** How often documented limits were met, by name. */
  readonly excused: ReadonlyMap<string, number>;
}

/** The first seed of each mix, in the order of their turns. The general mix has the most kinds of faults. */
const turns = [
  0,
  growthFrom,
  smallFrom,
  0,
  migrationFrom,
  0,
  smallFrom,
  0,
  migrationFrom,
  meshFrom,
  outageFrom,
  checkpointFrom,
  coalesceFrom,
  offlineFrom,
  scarceFrom,
  requestsFrom,
  lanFrom,
  namesFrom,
  handoverFrom,
  checkpointFrom,
];

/** How many seeds are examined for missing faults before the search gives up. */
const mostSearched = 2_000;

/** The seed at a position in the sequence that starts at offset `first` of every mix. */
export function seedAt(first: number, position: number): number {
  return seedInTurn(turns, first, position);
}

/** The kinds of faults that never occurred. */
export function missingFaults({ faults }: Coverage): readonly FaultName[] {
  return faultNames.filter((name) => !faults.has(name));
}

/** True when the script enables one of these faults. */
export function enablesAny({ events }: Script, names: readonly FaultName[]): boolean {
  return 'faults' in events && names.some((name) => (events.faults[name] ?? 0) > 0);
}

/**
 * Adds runs to `before` for `cpuMs` milliseconds of CPU time. After that, it runs only seeds that
 * enable a fault that has not occurred yet, until none is missing.
 */
export function runSwarm(first: number, cpuMs: number, before: Swarm): Swarm {
  const start = process.cpuUsage();
  let swarm = before;
  let position = 0;
  for (; process.cpuUsage(start).user < cpuMs * 1_000; position += 1) {
    swarm = withRun(swarm, seedAt(first, position));
  }
  for (const end = position + mostSearched; position < end; position += 1) {
    const missing = missingFaults(swarm.coverage);
    if (missing.length === 0) break;
    const seed = seedAt(first, position);
    if (enablesAny(nightlyRun(seed).script, missing)) swarm = withRun(swarm, seed);
  }
  return swarm;
}

function withRun(swarm: Swarm, seed: number): Swarm {
  const { script, options } = nightlyRun(seed);
  const { violation, cluster, steps, simulatedMs } = simulate(script, options);
  const coverage = new Coverage();
  for (const each of [swarm.coverage, cluster.coverage]) coverage.merge(each);
  const excused = new Map(swarm.excused);
  addTo(excused, cluster.excused);
  return {
    seeds: swarm.seeds + 1,
    steps: swarm.steps + steps,
    simulatedHours: swarm.simulatedHours + simulatedMs / 3_600_000,
    coverage,
    violations: [...swarm.violations, ...(violation === undefined ? [] : [{ seed, violation }])],
    excused,
  };
}

/** Adds counts by name to others. */
export function addTo(sum: Map<string, number>, more: Iterable<readonly [string, number]>): void {
  for (const [name, count] of more) sum.set(name, (sum.get(name) ?? 0) + count);
}
