// Pools that grow and are added in one small space, so that requests overlap, under the faults that move the keystone.
import type { ClusterOptions, Script } from '@hedgerow/core/testing';

/** Seeds from this one on grow pools. */
export const growthFrom = 4_290_000_000;

const faults = {
  growPool: 30,
  addPool: 12,
  exclude: 4,
  surge: 12,
  partition: 6,
  crash: 6,
  crashAfterPersist: 4,
  down: 4,
  reboot: 2,
  leave: 4,
  die: 2,
  forget: 20,
  join: 6,
  lose: 0.05,
};

/** The first pool lies at another place in each run, so it grows in both directions. Every fourth run has IPv6. */
export function growthRun(seed: number): {
  readonly script: Script;
  readonly options: ClusterOptions;
} {
  const isSix = seed % 4 === 3;
  const prefix = (offset: number, bits: number): string =>
    isSix
      ? `fd00:96::${offset === 0 ? '' : offset.toString(16)}/${128 - bits}`
      : `10.96.${offset >> 8}.${offset & 255}/${32 - bits}`;
  const layout = { blockLength: isSix ? 124 : 28, subnet: 'pool' } as const;
  const pools = [{ name: 'default', prefix: prefix((seed % 15) * 128, 7), ...layout }];
  const spare = { name: 'spare', prefix: prefix(0, 11), ...layout };
  return {
    script: { seed, nodes: 4 + (seed % 3), lastsMs: 600_000, events: { faults } },
    options: { pools, spare, countsWaiters: seed % 5 !== 0 },
  };
}
