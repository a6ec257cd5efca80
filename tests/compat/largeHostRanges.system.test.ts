// Hosts of this build and of the last release, whose hosts ignore a pool with ranges of more than 256 addresses.

import { readFileSync } from 'node:fs';
import { afterEach, describe, expect, it } from 'vitest';
import type { AgentProcess } from '../support/agentProcess.ts';
import { createCleanup } from '../support/cleanup.ts';
import { addressOf } from '../support/cni.ts';
import { formCluster, startReady } from '../support/processCluster.ts';
import { lastRelease, releaseBuild } from '../support/releases.ts';
import { requires } from '../support/requires.ts';
import { createHome, createNode, type TestNode, thisBuild } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const largePool = 'wide=10.46.0.0/16,block=22,subnet=block';

const cleanup = createCleanup();
afterEach(() => cleanup.run());

async function createHosts() {
  const home = createHome(cleanup);
  const [alder, birch] = [
    await createNode(cleanup, home, 'alder'),
    await createNode(cleanup, home, 'birch'),
  ];
  const old = await releaseBuild(lastRelease);
  birch.install(old);
  return { alder, birch, old };
}

async function expectRefusedStart(node: TestNode): Promise<void> {
  expect(await node.start().ended).not.toBe(0);
  expect(readFileSync(node.place.logFile, 'utf8')).toContain('a newer version');
}

const untilConnected = (agent: AgentProcess): Promise<unknown> =>
  until('the hosts are connected', async () => (await agent.status()).peers[0]?.connected === true);

describe.skipIf(requires({ release: lastRelease }))(
  'large ranges of hosts',
  { timeout: 1_200_000 },
  () => {
    it('are refused beside the last release, which leaves the way back open, and are added after the upgrade', async () => {
      const { alder, birch, old } = await createHosts();
      const { started } = await formCluster([alder, birch], ['default=10.45.0.0/16'], startReady);
      await untilConnected(started[0]);
      const refused = await alder.cli('pool', 'add', largePool);
      expect(refused.stderr).toMatch(/Too old: .*Nothing was changed/s);
      // The last release does not know the question about its containers, and goes on serving.
      const added = await alder.cli('pool', 'add', 'more=10.49.0.0/16', '--yes');
      expect([added.code, added.stderr]).toEqual([0, expect.stringMatching(/birch \(.*0\.7\.0/)]);
      await until('birch allocates', async () =>
        addressOf(await birch.cni('ADD', 'early', { pool: 'more' })),
      );
      await started[0].stop();
      alder.install(old);
      await (await startReady(alder)).stop();

      await started[1].stop();
      for (const node of [alder, birch]) node.install(thisBuild);
      const agents = await Promise.all([startReady(alder), startReady(birch)]);
      await untilConnected(agents[0]);
      await alder.json('pool', 'add', largePool);
      await until('birch allocates', async () =>
        addressOf(await birch.cni('ADD', 'web', { pool: 'wide' })),
      );
      await agents[1].stop();
      birch.install(old);
      await expectRefusedStart(birch);
    });

    it('keep the last release out of a cluster that was founded with them', async () => {
      const { alder, birch, old } = await createHosts();
      const token = await alder.init(largePool);
      const founder = await startReady(alder);
      await expect(birch.join(token)).rejects.toThrow('too old');
      await founder.stop();
      alder.install(old);
      await expectRefusedStart(alder);
    });
  },
);
