// The main mix and the simulator must share one copy of core, so a mutant is built into both through this file.
import { simulate, type Violation } from '@hedgerow/core/testing';
import { mainMix } from '@hedgerow/node-agent/testing';

/** Runs one seed of the main mix. */
export function violationOf(seed: number): Violation | undefined {
  const { script, options } = mainMix(seed);
  return simulate(script, options).violation;
}
