// Breaks a healthy cluster by hand, to show that each check of the run can fail.

import { afterAll, describe, expect, it } from 'vitest';
import { createCleanup } from '../../support/cleanup.ts';
import { requires } from '../../support/requires.ts';
import { mustRun } from '../../support/run.ts';
import { checkService, outages, violations } from './checks.ts';
import { type Container, containersOn } from './containers.ts';
import { setUp } from './operator.ts';
import { needs } from './run.ts';
import { createSite, plugIn, type Server, unplug } from './site.ts';

describe.skipIf(requires(needs))('the checks of the run on systemd hosts', () => {
  const cleanup = createCleanup();
  afterAll(() => cleanup.run());

  it('find a partition, a duplicate, a wrong answer, and containers in the wrong state', async () => {
    const site = await createSite(cleanup, 0, { settings: 'defaults', hasPodmanRestart: false });
    await setUp(site, 2);
    await checkService(site, site.servers);
    const [alder, birch] = site.servers as [Server, Server];

    await unplug(site, birch);
    expect(String(await outages(site.servers))).toMatch(/alder\S+ does not reach birch/);
    await plugIn(site, birch);
    await checkService(site, site.servers);

    const [owner, copy] = site.servers.map((each) => containersOn(each)[0]) as [
      Container,
      Container,
    ];
    const add = `--target=${copy.pid} --net ip address add ${owner.addresses[0]} dev lo`;
    await mustRun('nsenter', add.split(' '));
    await expect(checkService(site, site.servers)).rejects.toThrow('is live twice');
    // The copy now answers its own request.
    expect(String(await outages(site.servers))).toContain(
      `${copy.name} does not reach ${owner.name}`,
    );

    await alder.sh('docker start alder-docker-parked; podman stop alder-podman-always');
    expect(violations(site)).toContain('alder-docker-parked runs, although its user stopped it');
    expect(await outages([alder])).toEqual(['alder-podman-always does not run with an address']);
  });
});
