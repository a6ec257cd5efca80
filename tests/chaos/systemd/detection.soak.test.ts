// Breaks a healthy cluster by hand, to show that each check of the run can fail.

import { readFileSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { createCleanup } from '../../support/cleanup.ts';
import { requires } from '../../support/requires.ts';
import { mustRun } from '../../support/run.ts';
import { until } from '../../support/until.ts';
import { bootWithFaults, clearBootFaults } from './bootFaults.ts';
import { checkService, probeConnectivity, violations } from './checks.ts';
import { type Container, containersOn, runCommand } from './containers.ts';
import { setUp } from './operator.ts';
import { needs } from './run.ts';
import { createSite, plugIn, type Server, type Site, unplug } from './site.ts';

describe.skipIf(requires(needs))('the checks of the systemd chaos test', () => {
  const cleanup = createCleanup();
  afterAll(() => cleanup.run());
  let site: Site;
  let alder: Server;
  let birch: Server;
  const outages = async (servers: readonly Server[]): Promise<readonly string[]> =>
    (await probeConnectivity(servers)).outages;
  const find = (wanted: string): Container =>
    site.servers.flatMap(containersOn).find(({ name }) => name === wanted) as Container;

  beforeAll(async () => {
    site = await createSite(cleanup, 'detection', {
      settings: 'defaults',
      hasPodmanRestart: false,
    });
    await setUp(site, 2);
    [alder, birch] = site.servers as [Server, Server];
  });

  // Each test but the last repairs what it broke.
  beforeEach(() => checkService(site, site.servers));

  it('find a partition', async () => {
    await unplug(site, birch);
    expect(String(await outages(site.servers))).toMatch(/alder\S+ does not reach birch/);
    await plugIn(site, birch);
  });

  it('find a name that leads to another container', async () => {
    const hostsFile = `/proc/${find('birch-docker-always').pid}/root/etc/hosts`;
    const before = readFileSync(hostsFile, 'utf8');
    const name = 'alder-podman-always.hedgerow.internal';
    writeFileSync(hostsFile, `${find('alder-docker-always').addresses[0]} ${name}\n`);
    await expect(checkService(site, site.servers)).rejects.toThrow(
      `birch-docker-always asked alder-podman-always at ${name}, and alder-docker-always answered`,
    );
    writeFileSync(hostsFile, before);
  });

  it('find a Podman container that lost its address, and another container that got it', async () => {
    const lost = find('alder-podman-always').addresses[0];
    const replace = (name: string, flags: string): Promise<string> =>
      alder.sh(`podman rm -f ${name}; ${runCommand('podman', name, `always ${flags}`)}`);
    await replace('alder-podman-always', `--ip ${lost?.replace(/\d+$/, '40')}`);
    expect(await outages(site.servers)).toContain(
      `birch-docker-always does not reach alder-podman-always at ${lost}`,
    );
    await until('another container has the address', () => replace('taker', `--ip ${lost}`));
    await expect(checkService(site, site.servers)).rejects.toThrow(
      `asked alder-podman-always at ${lost}, and taker answered`,
    );
    await alder.sh('podman rm -f taker');
    alder.keptAddresses.delete('alder-podman-always');
  });

  it('pass on a host with a wrong clock and a full disk, and both faults can be undone', async () => {
    const clocks = async (): Promise<string> => (await birch.try('hedgerow doctor')).stdout;
    const write = 'head -c 1M /dev/zero >/var/lib/written';
    await birch.shutDown();
    await bootWithFaults(site, birch, { clockOffset: '-30m', isDiskFull: true });
    await checkService(site, site.servers);
    expect(await clocks()).toMatch(/(29|30) min/);
    expect((await birch.try(write)).stderr).toContain('No space left');
    await clearBootFaults(birch);
    await expect.poll(clocks).toContain('the clock agrees');
    await birch.sh(write);
  });

  it('find a duplicate, and containers in the wrong state', async () => {
    const [owner, copy] = [find('alder-docker-always'), find('birch-docker-always')];
    const add = `--target=${copy.pid} --net ip address add ${owner.addresses[0]} dev lo`;
    await mustRun('nsenter', add.split(' '));
    await expect(checkService(site, site.servers)).rejects.toThrow('is live twice');

    await alder.sh('docker start alder-docker-parked; podman stop alder-podman-always');
    expect(violations(site)).toContain('alder-docker-parked runs, although its user stopped it');
    expect(await outages([alder])).toEqual(['alder-podman-always does not run with an address']);
  });
});
