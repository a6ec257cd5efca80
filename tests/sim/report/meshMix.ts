// Partial meshes: the rule that a cluster follows from 13 members on holds here from five on, so that small clusters meet it with
// everything that goes wrong. Nodes refuse dials and are full, and members come and go.
import { type ClusterOptions, mixFaults, Random, type Script } from '@hedgerow/core/testing';

/** Seeds from this one on play this mix. */
export const meshFrom = 4_000_000_000;

const tuning = { meshUpTo: 4, heartbeatMs: 10_000, reclaimMs: 600_000, forgetRestMs: 1_800_000 };

/** The run of one seed. */
export function meshRun(seed: number): {
  readonly script: Script;
  readonly options: ClusterOptions;
} {
  const mixed = mixFaults(new Random(seed, 9), seed % 2 === 0 ? ['leave'] : []);
  const turnover = seed % 3 === 1 ? { churn: 1, flap: 0.5 } : {};
  const faults = { ...mixed, ...turnover, refuseDials: 2, connectionLimit: 4 };
  const zones = seed % 5 === 0 ? { zones: 3 } : {};
  return {
    script: { seed, nodes: 14, lastsMs: 1_800_000, events: { faults } },
    options: { tuning, ...zones },
  };
}
