// Runs seeds against a mutant until one of them finds it, and shortens what it found.
import type { Faults, Outcome, Shrunk } from '@hedgerow/core/testing';
import { featuresOf, mainMix } from '../../../packages/node-agent/src/testing/mainMix.ts';
import { loadMainMix, loadTesting } from './load.ts';
import { violationOf } from './mainMixEntry.ts';
import { situations } from './situations.ts';
import type { Mutant } from './types.ts';
import { testMutant } from './unitTest.ts';

/** What became of a mutant. */
export interface KillResult {
  readonly mutant: Mutant;
  /** The seed that found it; undefined if none did. */
  readonly seed: number | undefined;
  /** Seeds that were needed. */
  readonly seeds: number;
  readonly invariant: string | undefined;
  readonly message: string | undefined;
  /** The situation that found it, where no seed was tried. */
  readonly situation?: string;
  /** Events of the shortened run, if it was shortened. */
  readonly events: number | undefined;
}

export interface KillOptions {
  readonly firstSeed: number;
  readonly maxSeeds: number;
  readonly nodes: number;
  readonly shrinkRuns: number;
  /** Of all runs that shorten one trace. Default: a minute or two at most. */
  readonly shrinkSteps?: number;
  /** How long things are done to the cluster, milliseconds of virtual time. Default: an hour. */
  readonly lastsMs?: number;
  /** Only the checkers of this invariant. Default: all. */
  readonly invariant?: string;
  /** Rates of faults. Default: drawn anew for each seed. */
  readonly faults?: Faults;
}

const hourMs = 3_600_000;

/** Smaller clusters and shorter runs: one of them that fails alike is a better start for shortening. */
const smallerRuns: readonly (readonly [nodes: number, lastsMs: number])[] = [
  [2, 120_000],
  [3, 120_000],
  [3, 600_000],
  [5, 600_000],
];

/** Seeds of each size that are tried, of the same kind as the one that found it. */
const seedsPerSize = 12;

const defaultShrinkSteps = 20_000_000;

/** One seed in so many takes owners for silent within seconds: proposers of one register meet all the time. */
const fastSeedInterval = 3;
const fastTuning = {
  heartbeatMs: 2_000,
  reclaimMs: 15_000,
  forgetRestMs: 30_000,
  reserveBlocks: 2,
  syncMs: 10_000,
};

const emptyResult = {
  seed: undefined,
  invariant: undefined,
  message: undefined,
  events: undefined,
};

type Testing = Awaited<ReturnType<typeof loadTesting>>;

/** A run of a seed, with the mutant's code or the original's. */
type Run = (testing: Testing, seed: number, nodes: number, lastsMs: number) => Outcome;

/** Options of a seed: the same for the run and for those that shorten it. */
function optionsOf({ allCheckers }: Testing, seed: number, onlyInvariant: string | undefined) {
  const usesFastTuning = onlyInvariant === undefined && seed % fastSeedInterval === 1;
  // The checks of idle traffic and timeouts assume the default timers.
  const isChecked = (invariant: string): boolean =>
    usesFastTuning ? invariant.startsWith('S') : (onlyInvariant ?? invariant) === invariant;
  const checkers = () => allCheckers().filter(({ invariant }) => isChecked(invariant));
  return usesFastTuning ? { checkers, tuning: fastTuning } : { checkers };
}

function runnerOf({ faults: fixedFaults, invariant }: KillOptions): Run {
  return (testing, seed, nodes, lastsMs) => {
    const mixed = fixedFaults ?? testing.mixFaults(new testing.Random(seed, 9));
    // Some seeds have a Byzantine member. The space that it grants twice is exempt, but it must be identified.
    const faults: Faults = seed % 3 === 2 ? { ...mixed, equivocate: 1 } : mixed;
    const options = optionsOf(testing, seed, invariant);
    return testing.simulate({ seed, nodes, lastsMs, events: { faults } }, options);
  };
}

/** The original code, and whether it passes each run. Most mutants die in the same few seeds. */
let loadedOriginal: Promise<Testing> | undefined;
const passed = new Map<string, boolean>();

/** Tries the seeds of the main mix that have these features and faults. Its traces are too long to shrink. */
async function killInMainMix(
  mutant: Mutant,
  needed: readonly string[],
  { firstSeed, maxSeeds }: KillOptions,
): Promise<KillResult> {
  const mutated = await loadMainMix(mutant);
  for (let seed = firstSeed, seeds = 0; seeds < maxSeeds; seed += 1) {
    const drawn = [...featuresOf(seed), ...Object.keys(mainMix(seed).script.events.faults)];
    if (!needed.every((name) => drawn.includes(name))) continue;
    seeds += 1;
    const violation = mutated.violationOf(seed);
    if (violation === undefined || violationOf(seed) !== undefined) continue;
    const { invariant, message } = violation;
    return { mutant, seed, seeds, invariant, message, events: undefined };
  }
  return { mutant, seeds: maxSeeds, ...emptyResult };
}

/** Hunts one mutant. It is dead when there is a message. What the original breaks as well does not count. */
export async function kill(mutant: Mutant, options: KillOptions): Promise<KillResult> {
  if (mutant.test !== undefined)
    return { mutant, seeds: 0, ...emptyResult, message: await testMutant(mutant, mutant.test) };
  const { mainMixWith, situation } = mutant;
  if (mainMixWith !== undefined && situation === undefined)
    return killInMainMix(mutant, mainMixWith, options);
  const testing = await loadTesting(mutant);
  if (situation !== undefined) {
    const message = situations[situation](testing);
    if (message?.includes('does not come about')) throw new Error(`${mutant.name}: ${message}`);
    return { mutant, seeds: 0, situation, ...emptyResult, message };
  }
  const run = runnerOf(options);
  loadedOriginal ??= loadTesting(undefined);
  const original = await loadedOriginal;
  const originalPasses = (seed: number, nodes: number, lastsMs: number): boolean => {
    const key = JSON.stringify([seed, nodes, lastsMs, options.invariant, options.faults]);
    const isPassed = passed.get(key) ?? run(original, seed, nodes, lastsMs).violation === undefined;
    passed.set(key, isPassed);
    return isPassed;
  };
  const shrinkFailure = (seed: number, found: Outcome): Shrunk | undefined => {
    const limits = {
      maxRuns: options.shrinkRuns,
      maxSteps: options.shrinkSteps ?? defaultShrinkSteps,
      // Events are counted here, and what their numbers are does not matter.
      numbers: false,
    };
    const shrinkWithSeed = (from: number, { listed }: Outcome): Shrunk | undefined =>
      testing.shrink(listed, optionsOf(testing, from, options.invariant), limits);
    for (const [nodes, forMs] of smallerRuns) {
      for (
        let each = seed;
        each < seed + seedsPerSize * fastSeedInterval;
        each += fastSeedInterval
      ) {
        const outcome = run(testing, each, nodes, forMs);
        if (outcome.violation?.invariant !== found.violation?.invariant) continue;
        if (originalPasses(each, nodes, forMs)) return shrinkWithSeed(each, outcome);
      }
    }
    return shrinkWithSeed(seed, found);
  };
  for (let at = 0; at < options.maxSeeds; at += 1) {
    const seed = options.firstSeed + at;
    const lastsMs = options.lastsMs ?? hourMs;
    const outcome = run(testing, seed, options.nodes, lastsMs);
    if (outcome.violation === undefined || !originalPasses(seed, options.nodes, lastsMs)) continue;
    const { invariant, message } = outcome.violation;
    const shrunk = options.shrinkRuns > 0 ? shrinkFailure(seed, outcome) : undefined;
    return { mutant, seed, seeds: at + 1, invariant, message, events: shrunk?.events };
  }
  return { mutant, seeds: options.maxSeeds, ...emptyResult };
}
