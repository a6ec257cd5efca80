// Small pools and ranges: containers compete for few addresses under faults, and use up the pool once the faults have ended (L8).
import type { Pool } from '@hedgerow/core/pool';
import {
  type ClusterOptions,
  type Faults,
  Random,
  type Script,
  survivableFaultEvents,
} from '@hedgerow/core/testing';

/** Seeds from this one on play this mix. */
export const scarceFrom = 4_260_000_000;

const lan = { name: 'default', prefix: '10.32.0.0/24', subnet: 'pool' } as const;

const pools: readonly Pool[] = [
  { ...lan, blockLength: 32, range: ['10.32.0.200-10.32.0.250'] },
  { ...lan, blockLength: 32, range: ['10.32.0.3-10.32.0.7', '10.32.0.130-10.32.0.133'] },
  { ...lan, blockLength: 30, range: ['10.32.0.101-10.32.0.150'], static: ['10.32.0.120/29'] },
  { ...lan, blockLength: 32, prefix: '10.32.0.0/27' },
  { ...lan, blockLength: 28, prefix: '10.32.0.0/27' },
];

const troubles: readonly Faults[] = [
  {},
  { crashBeforePersist: 20, crashAfterPersist: 20, crashAfterSend: 20 },
  { partition: 8, oneWay: 8, disconnect: 20 },
  { lose: 0.05, writeError: 0.05 },
  { reboot: 10, crash: 10, pause: 6 },
  { leave: 8, join: 8, seek: 40 },
  { die: 8, forget: 12, join: 6 },
];

/** The run of one seed. One in six has a partial mesh. */
export function scarceRun(seed: number): {
  readonly script: Script;
  readonly options: ClusterOptions;
} {
  const random = new Random(seed, 22);
  const nodes = seed % 6 === 0 ? 14 + random.below(4) : 3 + random.below(6);
  const faults = {
    ...troubles[seed % troubles.length],
    ...troubles[random.below(troubles.length)],
  };
  const workload = { add: 150, del: 250 };
  return {
    script: { seed, nodes, lastsMs: 600_000, events: { faults, workload } },
    options: {
      faultEvents: survivableFaultEvents,
      pools: [pools[seed % pools.length] as Pool],
      founders: 1,
      tuning: { heartbeatMs: 20_000, reclaimMs: 300_000, forgetRestMs: 3_600_000 },
      fillsPools: true,
      countsWaiters: seed % 4 !== 0,
    },
  };
}
