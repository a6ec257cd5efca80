/** Draws the shape of a cluster: large or small pools, and fast or slow timers. */
import type { Tuning } from '../../cluster/contract/index.ts';
import type { Pool } from '../../pool/types.ts';
import type { ClusterOptions } from '../contract/index.ts';
import { Random } from './random.ts';

const prefixLengths = [17, 18, 20, 20, 21, 22, 24] as const;

/** Draws a cluster's pools, number of founders and tuning from a seed. */
export function mixTuning(seed: number): Pick<ClusterOptions, 'pools' | 'founders' | 'tuning'> {
  const random = new Random(seed, 3);
  const length = prefixLengths[random.below(prefixLengths.length)] as number;
  const pools: Pool[] = [
    { name: 'default', prefix: `10.32.0.0/${length}`, blockLength: 26, subnet: 'pool' },
  ];
  if (random.chance(0.5)) {
    pools.push({ name: 'six', prefix: `fd00::/${96 + length}`, blockLength: 122, subnet: 'pool' });
  }
  return { pools, founders: random.chance(0.8) ? 1 : 2, tuning: randomTuning(random) };
}

/** Timers short enough that dead members are detected within a run. */
function quickRecoveryTuning(random: Random): Partial<Tuning> {
  return {
    heartbeatMs: 10_000,
    reclaimMs: 600_000,
    forgetRestMs: random.scaled(60_000, 3_600_000),
  };
}

function randomTuning(random: Random): Partial<Tuning> {
  return {
    withdrawAfterMs: random.scaled(5_000, 600_000),
    syncMs: random.scaled(5_000, 60_000),
    reserveBlocks: random.below(4),
    lowFree: 1 + random.below(40),
    highFree: 70 + random.below(200),
    ...(random.chance(0.5) ? quickRecoveryTuning(random) : {}),
  };
}
