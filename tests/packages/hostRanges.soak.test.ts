// Three systemd hosts with a range each, and a container in Docker, Podman and containerd on each. The tests share the hosts, in order.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import type { Host } from '../support/namespaces.ts';
import { requires } from '../support/requires.ts';
import { createSubnets } from '../support/subnets.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { type BareHost, createBareHost, installPackage } from './bareHost.ts';
import { builtPackage } from './builtPackage.ts';
import { expectAllConnected, type Server, startServer } from './everyRuntime.ts';
import { upCluster } from './upCluster.ts';

const needs = {
  root: true,
  netns: true,
  binaries: ['ip', 'mkfs.ext4', 'nft', 'dpkg-deb', 'apt-get', 'gcc'],
};
const timeout = 900_000;
const runtimes = ['containerd', 'docker', 'podman'] as const;

describe.skipIf(requires(needs))('hosts with a range each', { timeout }, () => {
  const cleanup = createCleanup();
  afterAll(() => cleanup.run(), timeout);
  let [alder, birch, cedar] = [] as unknown as [BareHost, BareHost, BareHost];
  let cedarLink: Host;
  let debian = '';

  async function create(name: string, on: Host): Promise<BareHost> {
    const extraPackages = ['dnsmasq-base', 'aardvark-dns'];
    const options = { name, on, debian, runtimes, extraPackages, hasLossyDisks: name === 'birch' };
    const host = await createBareHost(cleanup, { ...options, home: createHome(cleanup) });
    await host.sh(installPackage);
    return host;
  }

  const servers = (): readonly Server[] =>
    Object.entries({ alder, birch, cedar }).flatMap(([name, host]) =>
      runtimes.map((runtime) => ({ host, runtime, name: `${runtime}-${name}` })),
    );

  async function start(host: BareHost, only?: Server['runtime']): Promise<void> {
    for (const server of servers())
      if (server.host === host && server.runtime === (only ?? server.runtime))
        await startServer(server);
  }

  async function expectHealthy(host: BareHost): Promise<void> {
    await expectAllConnected(servers());
    const report = await until('doctor finds no problem', () => host.sh('hedgerow doctor'));
    expect(report).not.toMatch(/^ *warning .*(range|bridge|Docker network)/m);
  }

  /** Checks that a host which has booted keeps its range. `ctr` restarts nothing by itself. */
  async function expectRecovery(host: BareHost, range: string): Promise<void> {
    await until('the host is ready', () => host.sh('hedgerow status --wait ready'));
    await start(host, 'containerd');
    await expectHealthy(host);
    expect(await rangeOf(host)).toBe(range);
  }

  beforeAll(async () => {
    debian = await builtPackage();
    const subnets = await createSubnets(cleanup);
    const links = [await subnets.addHost('alder'), await subnets.addHost('birch')] as const;
    cedarLink = await subnets.addHost('cedar');
    [alder, birch, cedar] = await Promise.all([
      create('alder', links[0]),
      create('birch', links[1]),
      create('cedar', cedarLink),
    ]);
    const pool = '--pool default=10.22.0.0/16,block=24,subnet=block';
    await upCluster(alder, birch, (host) => (host === 1 ? pool : ''));
    await upCluster(alder, cedar);
    await Promise.all([alder, birch, cedar].map((host) => start(host)));
  }, timeout);

  it('connect all containers by address and by name', () => expectHealthy(alder));

  it('do so after a reboot', async () => {
    const range = await rangeOf(alder);
    await alder.shutDown();
    await alder.powerOn();
    await expectRecovery(alder, range);
  });

  it('do so after a power cut', async () => {
    const range = await rangeOf(birch);
    await birch.sh('sync');
    await birch.reboot();
    await expectRecovery(birch, range);
  });

  it('do so after a host is replaced', async () => {
    await cedar.shutDown();
    await alder.sh('hedgerow forget cedar --yes --wait');
    cedar = await create('cedar', cedarLink);
    await upCluster(alder, cedar);
    await start(cedar);
    await expectHealthy(cedar);
  });

  it('lose their networks and bridge with `down`', async () => {
    await cedar.sh(`docker rm -f docker-cedar; podman rm -f -t 0 podman-cedar
      ctr task kill -s KILL containerd-cedar`);
    await until('the host is down', () => cedar.sh('hedgerow down --yes'));
    const left = await cedar.sh(
      'docker network ls; podman network ls; ls /etc/cni/net.d; ip route',
    );
    expect(left).not.toMatch(/hedgerow|10\.22\./);
  });
});

function rangeOf(host: BareHost): Promise<string> {
  return host.sh("docker network inspect hedgerow --format '{{(index .IPAM.Config 0).Subnet}}'");
}
