// Runs in which containers request addresses while owners are cut off, restart or die, so that guardians reclaim single blocks.
import { featureLevel } from '@hedgerow/core/internal/levels';
import { type ClusterOptions, Random, type Script } from '@hedgerow/core/testing';

/** Seeds from this one on play this mix. */
export const requestsFrom = 4_237_000_000;

interface Run {
  readonly script: Script;
  readonly options: ClusterOptions;
}

const absences = {
  partition: 8,
  oneWay: 6,
  disconnect: 20,
  crash: 20,
  down: 8,
  pause: 10,
} as const;

/** A run of another mix, for at most ten minutes. In every fourth, some agents are of release 43d9bbca. */
export function withRequests(seed: number, { script, options }: Run): Run {
  if (!('faults' in script.events)) throw new Error('a mix has rates of faults');
  const isMixed = new Random(seed, 23).chance(0.25);
  const featureLevels = isMixed ? [featureLevel, featureLevel, featureLevel, 2] : [featureLevel];
  const faults = { ...script.events.faults, ...absences, seek: 400 };
  const lastsMs = Math.min(script.lastsMs, 600_000);
  return {
    script: { ...script, seed, lastsMs, events: { ...script.events, faults } },
    options: { ...options, featureLevels },
  };
}
