// Containers with sticky names move between nodes, with the real run directory (L9).
import { type ClusterOptions, type Script, survivableFaultEvents } from '@hedgerow/core/testing';
import { claimsRunDir } from '../../../packages/node-agent/src/testing/claimsRunDir.ts';

/** Seeds from this one on move names. */
export const namesFrom = 4_280_000_000;

const pool = {
  name: 'default',
  prefix: '10.32.0.0/26',
  blockLength: 32,
  subnet: 'pool',
  stickyMs: 3_600_000,
} as const;

const faults = {
  moveName: 60,
  lose: 0.03,
  duplicate: 0.03,
  reorder: 0.1,
  delay: 0.02,
  staleReplay: 0.01,
  partition: 6,
  oneWay: 3,
  disconnect: 6,
  crash: 6,
  crashAfterPersist: 3,
  reboot: 3,
  pause: 3,
  writeError: 0.02,
  leave: 0.5,
  join: 1,
};

/** The run of one seed. */
export function namesRun(seed: number): {
  readonly script: Script;
  readonly options: ClusterOptions;
} {
  const events = { faults, workload: { add: 20, del: 20 } };
  return {
    script: { seed, nodes: 3 + (seed % 3), lastsMs: 600_000, events },
    options: {
      pools: [pool],
      tuning: { lowFree: 1, highFree: 2, reserveBlocks: 1 },
      runDir: claimsRunDir,
      faultEvents: survivableFaultEvents,
    },
  };
}
