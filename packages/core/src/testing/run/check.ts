/**
 * Runs seeds in turn, like fast-check's `assert`. At the first violation it shrinks the run, and throws an error that
 * says how to reproduce it.
 */
import { mixFaults, Random } from '../chance/index.ts';
import type { ClusterOptions, RunOptions, Script } from '../contract/index.ts';
import { Coverage, mustBe, mustKnow, optionNames } from '../world/index.ts';
import { shippedOptions } from './shippedOptions.ts';
import type { ShrinkLimits } from './shrink.ts';
import type { RandomEvents } from './simulate.ts';
import { simulate } from './simulate.ts';
import { SkippedActions } from './skippedActions.ts';
import { violationError } from './violationError.ts';

/** Draws the script and the cluster of a seed, as `mainMix` of `@hedgerow/node-agent/testing` does. */
export type Preset = (seed: number) => {
  /** The script to run for this seed. */
  readonly script: Omit<Script, 'events'> &
    Record<'events', Extract<Script['events'], Record<'faults', object>>>;
  /** The options of the cluster on which the script runs. */
  readonly options: ClusterOptions;
};

/** Options of `check`. All have defaults, and the cluster options apply to every run. */
export interface CheckOptions
  extends Omit<ClusterOptions, 'isTraced' | 'untilMs'>,
    Partial<RandomEvents> {
  /** Supplies the defaults of the other options for each seed. Your `actions` and `faultEvents` are added to its own. */
  readonly preset?: Preset;
  /** A number of seeds, counted from 1, or a list of seeds. Default: 100. */
  readonly seeds?: number | readonly number[];
  /** The initial number of nodes. Default: 5. */
  readonly nodes?: number;
  /** How long events occur in each run, in virtual milliseconds. Default: 30 minutes. */
  readonly lastsMs?: number;
  /** Runs this script instead of seeds, such as one from a failure report or from fast-check. */
  readonly script?: Script;
  /** The limits for shrinking a failing run. `false` disables shrinking. */
  readonly shrink?: ShrinkLimits | false;
  /** Fails on all that a documented limit excuses, and not only on duplicates, unless `tolerated` names it. Default: false. */
  readonly strict?: boolean;
}

/** The options of `check` that are not cluster options. */
const checkOptionNames: Readonly<Record<Exclude<keyof CheckOptions, keyof ClusterOptions>, true>> =
  {
    seeds: true,
    preset: true,
    nodes: true,
    lastsMs: true,
    script: true,
    shrink: true,
    strict: true,
    faults: true,
    actions: true,
    workload: true,
  };

/** The summary of a `check` that found no violation. */
export interface Checked {
  /** How many runs there were. */
  readonly runs: number;
  /** The number of inputs that nodes processed, in all runs. */
  readonly steps: number;
  /** Virtual time that passed in all runs, milliseconds. */
  readonly simulatedMs: number;
  /** How often each fault was injected, and where agents were killed. A fault that never occurred was not tested. */
  readonly coverage: Coverage;
  /**
   * How often documented limits excused a failure, in all runs. A key is `<invariant>: <limit>`, or `<invariant>` for the
   * total: `S1` counts duplicate addresses. A limit that many liveness checks share has no invariant.
   */
  readonly excused: ReadonlyMap<string, number>;
  /** The number of runs in which a limit excused a failure. */
  readonly excusedRuns: number;
}

/**
 * Runs a cluster for each seed, and throws a `ViolationError` at the first violation. Without `faults`, each seed draws its own mix.
 * Without a `preset`, the nodes have `shippedOptions`. A duplicate is a violation even under a documented limit, unless `tolerated` names that limit.
 * It also throws if one of your actions does not happen. With random faults, one run in which it happens is enough.
 * Equal options produce equal runs, so a nightly job needs new seeds each time.
 */
export function check(
  options: Omit<CheckOptions, 'pools' | 'spare'> & Pick<RunOptions, 'pools' | 'spare'> = {},
): Checked {
  mustKnow('option', Object.keys(options), [...Object.keys(checkOptionNames), ...optionNames]);
  const {
    preset = (seed) => ({ script: defaultScript(seed), options: shippedOptions(options) }),
    seeds = 100,
    nodes,
    lastsMs,
    script,
    shrink = {},
    ...rest
  } = options;
  const { faults, actions, workload, ...overrides } = rest;
  if (typeof preset !== 'function')
    throw new Error('preset must be a function: import mainMix from @hedgerow/node-agent/testing');
  const coverage = new Coverage();
  const excused = new Map<string, number>();
  const skipped = new SkippedActions(
    (script ? !script.isDrawn && script.events.actions : actions) || [],
  );
  let [runs, steps, simulatedMs, excusedRuns] = [0, 0, 0, 0];
  for (const seed of script === undefined ? resolveSeeds(seeds) : [script.seed]) {
    const defaults = preset(seed);
    const seedScript = script ?? buildScript(defaults.script);
    const clusterOptions = {
      ...withDefaults(overrides, defaults.options),
      failsOnDuplicates: true,
    };
    const outcome = simulate(seedScript, clusterOptions);
    runs += 1;
    steps += outcome.steps;
    simulatedMs += outcome.simulatedMs;
    coverage.merge(outcome.cluster.coverage);
    for (const [key, count] of outcome.cluster.excused)
      excused.set(key, (excused.get(key) ?? 0) + count);
    if (outcome.cluster.excused.size > 0) excusedRuns += 1;
    if (outcome.violation !== undefined) {
      throw violationError(seedScript, { outcome, runs }, clusterOptions, shrink);
    }
    skipped.add(seedScript, outcome.skipped, clusterOptions);
  }
  skipped.checkEachHappened(runs);
  return { runs, steps, simulatedMs, coverage, excused, excusedRuns };

  function buildScript(defaults: ReturnType<Preset>['script']): Script {
    const presetActions = defaults.events.actions?.filter(({ atMs }) => atMs <= (lastsMs ?? atMs));
    const events: RandomEvents = {
      ...defaults.events,
      ...(faults && { faults }),
      ...((presetActions ?? actions) && {
        actions: [...(presetActions ?? []), ...(actions ?? [])],
      }),
      ...(workload && { workload }),
    };
    return {
      ...defaults,
      nodes: nodes ?? defaults.nodes,
      lastsMs: lastsMs ?? defaults.lastsMs,
      events,
    };
  }
}

function defaultScript(seed: number): ReturnType<Preset>['script'] {
  return { seed, nodes: 5, lastsMs: 1_800_000, events: { faults: mixFaults(new Random(seed, 9)) } };
}

/**
 * Merges the caller's options into a preset's. A given event replaces the preset's event of the same name. Given pools
 * drop the preset's `spare` and `fillsPools`, which fit only its own pools.
 */
function withDefaults(overrides: RunOptions, defaults: ClusterOptions): RunOptions {
  const { spare: _, fillsPools: __, ...withoutPools } = defaults;
  const options = { ...(overrides.pools === undefined ? defaults : withoutPools), ...overrides };
  if (defaults.faultEvents === undefined) return options;
  const mergedFaultEvents = [...defaults.faultEvents, ...(overrides.faultEvents ?? [])];
  return {
    ...options,
    faultEvents: [...new Map(mergedFaultEvents.map((each) => [each.name, each])).values()],
  };
}

function resolveSeeds(seeds: number | readonly number[]): readonly number[] {
  if (!Array.isArray(seeds)) mustBe('whole number', 'seeds', seeds, 1);
  const list = typeof seeds === 'number' ? Array.from({ length: seeds }, (_, at) => at + 1) : seeds;
  for (const seed of list) mustBe('whole number', 'seed', seed);
  if (list.length > 0) return list;
  throw new Error('seeds is an empty list, so nothing would run: pass a list of seeds, or a count');
}
