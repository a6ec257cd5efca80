/**
 * Runs seed after seed, as fast-check's `assert` runs cases: it stops at the first broken promise, shortens the run that broke
 * it, and throws with what it takes to run it again.
 */
import { mixFaults, Random } from '../chance/index.ts';
import type { ClusterOptions, Script } from '../contract/index.ts';
import { Coverage, mustBe, mustKnow, optionNames } from '../world/index.ts';
import type { ShrinkLimits } from './shrink.ts';
import { simulate } from './simulate.ts';
import { violationError } from './violationError.ts';

type ByChance = Extract<Script['events'], { readonly faults: object }>;

/** What `check` runs. Everything has a default. What a cluster is built of holds for all runs. */
export interface CheckOptions
  extends Omit<ClusterOptions, 'isTraced' | 'untilMs'>,
    Partial<ByChance> {
  /** How many seeds, from 1 on; or these. Default 100. */
  readonly seeds?: number | readonly number[];
  /** How many nodes there are at the start. Default 5. */
  readonly nodes?: number;
  /** How long things happen to each cluster, milliseconds of virtual time. Default half an hour. */
  readonly lastsMs?: number;
  /** This script in place of seeds: one that a report printed, or that fast-check drew. */
  readonly script?: Script;
  /** When to stop shortening; `false`: do not shorten. */
  readonly shrink?: ShrinkLimits | false;
}

/** What it takes besides the options of a cluster. */
const ownNames: Readonly<Record<Exclude<keyof CheckOptions, keyof ClusterOptions>, true>> = {
  seeds: true,
  nodes: true,
  lastsMs: true,
  script: true,
  shrink: true,
  faults: true,
  actions: true,
  workload: true,
};

/** What was run, where no promise was broken. */
export interface Checked {
  /** How many runs there were. */
  readonly runs: number;
  /** Inputs that nodes carried through, in all runs. */
  readonly steps: number;
  /** Virtual time that passed in all runs, milliseconds. */
  readonly simulatedMs: number;
  /** How often each fault struck, and where agents were killed: what was not struck was not tested. */
  readonly coverage: Coverage;
}

/**
 * Runs a cluster for each seed and throws a `ViolationError` at the first broken promise. Without `faults` each seed draws a
 * mix of its own. Equal options give equal runs: a new night needs new seeds.
 */
export function check(options: CheckOptions = {}): Checked {
  mustKnow('option', Object.keys(options), [...Object.keys(ownNames), ...optionNames]);
  const { seeds = 100, nodes = 5, lastsMs = 1_800_000, script, shrink = {}, ...rest } = options;
  const { faults, actions, workload, ...cluster } = rest;
  const scripts = script === undefined ? seedsOf(seeds).map(scriptOf) : [script];
  const coverage = new Coverage();
  let [runs, steps, simulatedMs] = [0, 0, 0];
  for (const each of scripts) {
    const outcome = simulate(each, cluster);
    runs += 1;
    steps += outcome.steps;
    simulatedMs += outcome.simulatedMs;
    coverage.merge(outcome.cluster.coverage);
    if (outcome.violation !== undefined) {
      throw violationError(each, { outcome, runs }, cluster, shrink);
    }
  }
  return { runs, steps, simulatedMs, coverage };

  function scriptOf(seed: number): Script {
    const events = {
      faults: faults ?? mixFaults(new Random(seed, 9)),
      ...(actions === undefined ? {} : { actions }),
      ...(workload === undefined ? {} : { workload }),
    };
    return { seed, nodes, lastsMs, events };
  }
}

function seedsOf(seeds: number | readonly number[]): readonly number[] {
  if (!Array.isArray(seeds)) mustBe('whole number', 'seeds', seeds, 1);
  const list = typeof seeds === 'number' ? Array.from({ length: seeds }, (_, at) => at + 1) : seeds;
  for (const seed of list) mustBe('whole number', 'seed', seed);
  if (list.length > 0) return list;
  throw new Error('seeds is an empty list, so nothing would run: pass a list of seeds, or a count');
}
