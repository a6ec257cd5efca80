// Runs in which nodes announce their feature level, so that owners coalesce their space.
import { type ClusterOptions, Random, type Script } from '@hedgerow/core/testing';

/** Seeds from this one on play this mix. */
export const coalesceFrom = 4_240_000_000;

interface Run {
  readonly script: Script;
  readonly options: ClusterOptions;
}

/** Faults that fragment the space: requested addresses, bursts, and members that come and go. */
const fragmenting = { seek: 60, surge: 6, die: 4, forget: 20, join: 4 } as const;

/** Many blocks per member, and timers so short that fragments arise and are coalesced all the time. */
const dense = {
  pools: [{ name: 'default', prefix: '10.32.0.0/18', blockLength: 26, subnet: 'pool' }],
  tuning: { heartbeatMs: 10_000, reclaimMs: 600_000, forgetRestMs: 60_000, withdrawAfterMs: 5_000 },
} as const;

/**
 * A run of another mix, for at most half an hour, with more fragments. In every fourth, some agents are of release 45f18412.
 * A mix that leaves its pools to the seed gets the dense ones.
 */
export function withCoalescing(seed: number, { script, options }: Run): Run {
  if (!('faults' in script.events)) throw new Error('a mix has rates of faults');
  const random = new Random(seed, 13);
  const isDense = options.pools === undefined;
  const faults = { ...fragmenting, ...script.events.faults, ...(isDense && { seek: 200 }) };
  const featureLevels = random.chance(0.25) ? [1, 1, 1, 1, 0] : [1];
  const lastsMs = Math.min(script.lastsMs, isDense ? 900_000 : 1_800_000);
  return {
    script: { ...script, seed, lastsMs, events: { ...script.events, faults } },
    options: { ...(isDense && dense), ...options, featureLevels },
  };
}
