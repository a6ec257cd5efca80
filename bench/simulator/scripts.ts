// The benchmark's scripts. They are plain data, which this tree and the release read alike.
import { type ClusterOptions, type Faults, Random, type Script } from '@hedgerow/core/testing';

const lastsMs = 600_000;

/** Seeds take these in turn. */
const faultSets: readonly Faults[] = [
  { lose: 0.03, duplicate: 0.03, reorder: 0.1, partition: 4, oneWay: 2, disconnect: 4 },
  { crash: 4, crashAfterPersist: 3, reboot: 2, tornWrite: 2, diskFull: 2, writeError: 0.02 },
  { die: 2, leave: 1, join: 2, forget: 4, partition: 2 },
  { rollback: 4, restore: 4, pause: 3, clockSkew: 3, delay: 0.02 },
  { surge: 2, seek: 10, exclude: 2, stranger: 4, falseProposal: 3, crash: 2 },
];

/** Ten minutes of faults on 3 to 8 nodes. Announcements fill the set, so that checkpoints fall due. */
export function scenarioForSeed(seed: number): { script: Script; options: ClusterOptions } {
  const random = new Random(seed, 1);
  const actions = Array.from({ length: 60 }, () => ({
    atMs: random.below(lastsMs),
    name: 'announce',
    args: [random.below(1024), random.below(250)],
  }));
  const faults = faultSets[seed % faultSets.length] ?? {};
  const events = { faults, actions, workload: { add: 40, del: 40, retry: 10 } };
  return {
    script: { seed, nodes: 3 + (seed % 6), lastsMs, events },
    options: {
      checkpoints: { entries: 20, everyMs: Math.round(random.scaled(5_000, 120_000)) },
      offlineBlocks: seed % 4 === 0 ? 1 : 0,
    },
  };
}
