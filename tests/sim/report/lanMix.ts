// One small pool on a LAN, in which the features of pools meet: it is restricted, disabled and grown, nodes withhold addresses, and
// names move, all under faults. Containers use it up afterwards (L8).
import {
  type ClusterOptions,
  type Faults,
  Random,
  type Script,
  survivableFaultEvents,
} from '@hedgerow/core/testing';
import { claimsRunDir } from '../../../packages/node-agent/src/testing/claimsRunDir.ts';

/** Seeds from this one on play this mix. */
export const lanFrom = 4_270_000_000;

/** A run has each of these with a probability of two thirds. */
const features: readonly Faults[] = [
  { restrict: 12 },
  { withhold: 20 },
  { growPool: 4, addPool: 1 },
  { exclude: 6 },
  { seek: 30 },
];

/** A run has two of these. */
const troubles: readonly Faults[] = [
  { crashBeforePersist: 15, crashAfterPersist: 15, crashAfterSend: 15 },
  { partition: 8, oneWay: 8, disconnect: 20 },
  { lose: 0.05, duplicate: 0.05, reorder: 0.2, delay: 0.02, staleReplay: 0.02 },
  { writeError: 0.05, diskFull: 4 },
  { reboot: 8, crash: 8, down: 4, pause: 4 },
  { leave: 6, join: 4 },
  { die: 8, forget: 20, join: 4 },
  { restore: 12, lostTail: 12 },
  { clockSkew: 4, clockJump: 4, slow: 4 },
  { wipeRun: 2, reboot: 6, stop: 6 },
];

/** The run of one seed. Two in three have single-address blocks and names, one in four has IPv6, and one in five offline blocks. */
export function lanRun(seed: number): {
  readonly script: Script;
  readonly options: ClusterOptions;
} {
  const random = new Random(seed, 23);
  const isSix = seed % 4 === 3;
  const hasNames = seed % 3 !== 0;
  const hasOffline = seed % 5 === 4;
  const prefix = (offset: number, bits: number): string =>
    isSix
      ? `fd00:96::${offset === 0 ? '' : offset.toString(16)}/${128 - bits}`
      : `10.96.0.${offset}/${32 - bits}`;
  const layout = { blockLength: (isSix ? 128 : 32) - (hasNames ? 0 : 2), subnet: 'pool' } as const;
  const sticky = hasNames ? { stickyMs: random.chance(0.5) ? 120_000 : 7_200_000 } : {};
  const faults: Faults = Object.assign(
    hasNames ? { moveName: 60 } : {},
    hasOffline ? { rebootCutOff: 4 } : {},
    ...features.filter(() => random.chance(2 / 3)),
    troubles[random.below(troubles.length)],
    troubles[random.below(troubles.length)],
  );
  const events = { faults, workload: { add: 60, del: 100 } };
  return {
    script: { seed, nodes: 3 + random.below(4), lastsMs: 600_000, events },
    options: {
      faultEvents: survivableFaultEvents,
      pools: [{ name: 'default', prefix: prefix(32 * random.below(4), 5), ...layout, ...sticky }],
      spare: { name: 'spare', prefix: prefix(0, 7), ...layout },
      founders: 1,
      tuning: { heartbeatMs: 20_000, reclaimMs: 300_000, forgetRestMs: 600_000 },
      runDir: claimsRunDir,
      fillsPools: true,
      countsWaiters: seed % 7 !== 0,
      ...(hasOffline ? { offlineBlocks: 1 } : {}),
    },
  };
}
