// Real agents under faults: a short run in the system tier, and a long one in the soak tier. CHAOS_SEED selects another seed.

import { afterEach, describe, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { requires } from '../support/requires.ts';
import { sample } from '../support/sample.ts';
import { createCluster } from './cluster.ts';
import { saveDiagnostics } from './evidence.ts';
import { allFaults, commonFaults } from './faults.ts';
import { needs, runChaos } from './run.ts';

const seed = Number(process.env['CHAOS_SEED'] ?? 1);
const runs = [
  { name: 'short', faults: commonFaults },
  // These outages can outlast the time in which an agent gives up a silent connection.
  { name: 'long', faults: allFaults, passes: 2, longestOutageMs: 35_000 },
];

describe.skipIf(requires(needs))(`five agents under faults, with CHAOS_SEED=${seed}`, () => {
  const cleanup = createCleanup();
  afterEach(() => cleanup.run());

  it.each(sample(runs, 2).slice(-1))(
    'duplicate no address, recover, and leak none in the $name run',
    { timeout: 1_800_000 },
    async (plan) => {
      const cluster = await createCluster(cleanup);
      try {
        await runChaos(cluster, { seed, ...plan });
      } catch (error) {
        process.stderr.write(await saveDiagnostics(cluster));
        throw error;
      } finally {
        process.stderr.write(`${cluster.timeline.join('\n')}\n`);
      }
      // A run in which no space moved and no checkpoint was taken would show little.
      expect(cluster.ledger.counts.moved).toBeGreaterThan(0);
      for (const { agent } of cluster.machines)
        await expect.poll(async () => (await agent.status()).checkpoint?.id).toBeDefined();
    },
  );
});
