// VMs migrate live in a small dual-stack pool that other containers use up, with the real run directory (S19).
import { featureLevel } from '@hedgerow/core/internal/levels';
import { type ClusterOptions, type Script, survivableFaultEvents } from '@hedgerow/core/testing';
import { claimsRunDir } from '../../../packages/node-agent/src/testing/claimsRunDir.ts';

/** Seeds from this one on migrate VMs. */
export const handoverFrom = 4_285_000_000;

const four = {
  name: 'default',
  prefix: '10.32.0.0/27',
  blockLength: 32,
  subnet: 'pool',
  stickyMs: 60_000,
} as const;
const six = { ...four, name: 'six', prefix: 'fd00::/123', blockLength: 128 };

const always = {
  migrateVm: 240,
  lose: 0.03,
  duplicate: 0.05,
  reorder: 0.1,
  delay: 0.02,
  staleReplay: 0.02,
  partition: 9,
  oneWay: 3,
  disconnect: 6,
  crash: 18,
  crashAfterPersist: 9,
  reboot: 6,
  pause: 3,
  writeError: 0.02,
};

const inTurn = [
  {},
  { die: 12, forget: 30, join: 6 },
  { rollback: 24, lostWrite: 12 },
  { leave: 6, leaveLive: 6, join: 6 },
  { down: 12 },
  { wipeRun: 12 },
  { wrongForget: 30, join: 6 },
];

/** The run of one seed. */
export function handoverRun(seed: number): {
  readonly script: Script;
  readonly options: ClusterOptions;
} {
  const at = seed - handoverFrom;
  const events = {
    faults: { ...always, ...inTurn[at % inTurn.length] },
    workload: { add: 40, del: 20 },
  };
  const times = { heartbeatMs: 10_000, reclaimMs: 120_000, forgetRestMs: 300_000 };
  return {
    script: { seed, nodes: 3 + (at % 3), lastsMs: 600_000, events },
    options: {
      pools: at % 2 === 0 ? [four] : [four, six],
      tuning: { lowFree: 1, highFree: 2, reserveBlocks: 1, ...times },
      featureLevels: [featureLevel],
      runDir: claimsRunDir,
      faultEvents: survivableFaultEvents,
    },
  };
}
