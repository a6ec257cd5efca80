// Each check of the run can fail: these faults lie outside the fault model, and the run must report their effects.

import { afterEach, describe, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { ip } from '../support/namespaces.ts';
import { requires } from '../support/requires.ts';
import { until } from '../support/until.ts';
import { createCluster } from './cluster.ts';
import type { FaultContext } from './faults.ts';
import { probePool } from './pools.ts';
import { needs, runChaos } from './run.ts';

/** The operator takes a machine for dead whose containers still run, and skips the hold-down. */
async function mistakenForget({ cluster, victim, second }: FaultContext): Promise<void> {
  await until('a container runs', () => victim.runtime.start(probePool.name));
  await victim.agent.kill();
  await until('it is forgotten', () => second.node.json('forget', victim.name, '--now', '--yes'));
  cluster.machines.delete(victim);
  cluster.lost.add(victim.id);
}

/** No printed command repairs a cable. */
async function brokenCable({ cluster, victim }: FaultContext): Promise<void> {
  await ip(victim.network, ['link', 'set', 'eth0', 'down']);
  await until('it notices', async () => (await victim.agent.status()).recovery);
  cluster.patienceMs = 5_000;
}

/** An address stays allocated, although no container of the run has it. */
async function leak({ cluster, victim }: FaultContext): Promise<void> {
  cluster.ledger.remove(
    await until('a container runs', () => victim.runtime.start(probePool.name)),
  );
  cluster.patienceMs = 30_000;
}

describe.skipIf(requires(needs))('the chaos test', () => {
  const cleanup = createCleanup();
  afterEach(() => cleanup.run());

  it.each([
    ['a duplicate', mistakenForget, /is live twice/],
    ['a cluster that does not recover', brokenCable, /the recovery steps do not restore service/],
    ['a leak', leak, /no container can get these addresses: .*10\.220\.2\.\d+/],
  ])('reports %s', async (_, fault, message) => {
    await expect(
      runChaos(await createCluster(cleanup), { seed: 1, faults: [fault] }),
    ).rejects.toThrow(message);
  });
});
