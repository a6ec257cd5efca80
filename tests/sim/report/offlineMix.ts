// A run of another mix with offline blocks: machines reboot while they are cut off, and operators change the number of blocks.
import { type ClusterOptions, Random, type Script } from '@hedgerow/core/testing';

/** Seeds from this one on play this mix. */
export const offlineFrom = 4_250_000_000;

interface Run {
  readonly script: Script;
  readonly options: ClusterOptions;
}

/** The same cluster and faults, for at most half an hour. */
export function withOffline(seed: number, { script, options }: Run): Run {
  if (!('faults' in script.events)) throw new Error('a mix has rates of faults');
  const random = new Random(seed, 12);
  const more = { rebootCutOff: random.scaled(1, 6), setOffline: random.chance(0.5) ? 4 : 0 };
  const events = { ...script.events, faults: { ...script.events.faults, ...more } };
  return {
    script: { ...script, seed, lastsMs: Math.min(script.lastsMs, 1_800_000), events },
    options: { ...options, offlineBlocks: 1 + random.below(3) },
  };
}
