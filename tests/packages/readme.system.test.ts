// The README's quick start for hosts, typed as it stands on three systemd hosts in different subnets. The first has Docker, Podman and containerd.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { openPage } from '../callers/docPage.ts';
import { createCleanup } from '../support/cleanup.ts';
import { requires } from '../support/requires.ts';
import { createSubnets } from '../support/subnets.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { type BareHost, createBareHost } from './bareHost.ts';
import { builtPackage } from './builtPackage.ts';
import { expectAllConnected, type Server, startServer } from './everyRuntime.ts';
import { expectSample } from './sampleOutput.ts';

const readme = openPage('../README.md');
const needs = { root: true, netns: true, binaries: ['ip', 'nft', 'dpkg-deb', 'apt-get', 'gcc'] };
const timeout = 600_000;

const tokenIn = (text: string): string => /^ {2}hedgerow up (\S+)$/m.exec(text)?.[1] ?? 'none';

describe.skipIf(requires(needs))("the README's quick start", { timeout }, () => {
  const cleanup = createCleanup();
  afterAll(() => cleanup.run(), timeout);
  let hosts: readonly [BareHost, BareHost, BareHost];

  beforeAll(async () => {
    const home = createHome(cleanup);
    const debian = await builtPackage();
    const subnets = await createSubnets(cleanup);
    async function create(name: string, ...runtimes: Server['runtime'][]): Promise<BareHost> {
      const host = await createBareHost(cleanup, {
        name,
        home,
        debian,
        on: await subnets.addHost(name),
        runtimes,
        extraPackages: ['dnsmasq-base', 'aardvark-dns'],
      });
      await host.sh('ln -s /usr/bin/busybox /usr/local/bin/ping');
      // Node needs this library, and a minimal Debian lacks it. Podman depends on it.
      if (!runtimes.includes('podman')) await host.sh('rm /usr/lib/*/libatomic.so*');
      return host;
    }
    hosts = await Promise.all([
      create('alder', 'containerd', 'docker', 'podman'),
      create('birch', 'containerd', 'docker'),
      create('cedar'),
    ]);
  }, timeout);

  it('gives three hosts a /24 each, in which Docker containers reach each other by name', async () => {
    const [alder, birch, cedar] = hosts;
    const founded = await alder.sh(readme.after('On the first host:'));
    expect(founded).toContain("This host's range in pool default: 10.22.0.0/24");
    const join = readme.after('with that token:');
    await birch.sh(join.replace('TOKEN', tokenIn(founded)));
    await cedar.sh(join.replace('TOKEN', tokenIn(await alder.sh('hedgerow up'))));
    for (const host of [alder, birch]) await host.sh(readme.after('a container on each host:'));
    const printed = await birch.sh(readme.after('and list the ranges:'));
    expect(printed).toContain('3 packets received');
    expectSample(printed, readme, 'the table of ranges:');
    expect(new Set(printed.match(/10\.22\.\d+\.0\/24/g)).size).toBe(3);
  });

  it('connects the containers of Docker, Podman and containerd in one range, and across hosts', async () => {
    const [alder, birch] = hosts;
    const servers: readonly Server[] = [
      { host: alder, runtime: 'docker', name: 'one' },
      { host: alder, runtime: 'podman', name: 'two' },
      { host: alder, runtime: 'containerd', name: 'three' },
      { host: birch, runtime: 'docker', name: 'four' },
    ];
    await Promise.all(servers.map(startServer));
    await expectAllConnected(servers);
  });

  it('connects containers through the bridge file, with or without Docker beside it', async () => {
    await hosts[0].sh(readme.after('a second pool:'));
    const ranges = await Promise.all(hosts.map(startContainer));
    expect(new Set(ranges).size).toBe(3);
    for (const host of hosts) {
      await until('the first host answers', () => host.sh(readme.after("first host's container:")));
      for (const range of ranges)
        await until(`${range}.2 answers`, () => host.sh(`ip netns exec web ping -c 1 ${range}.2`));
    }
    expect(readme.untyped()).toEqual([expect.stringContaining('npm run demo')]);
  });

  it('leaves doctor nothing to report or skip, although the hosts lack a library that Node needs', async () => {
    for (const host of [hosts[0], hosts[2]]) {
      const report = await until('doctor finds no problem', () => host.sh('hedgerow doctor'));
      expect(report).not.toContain('no packets were sent');
    }
  });

  it("refuses Docker a second bridge in a range, and skips Docker once a bridge has the host's range", async () => {
    const [alder, birch] = hosts;
    const create = 'docker network create --ipam-driver hedgerow --subnet 10.23.0.0/24 second';
    expect((await alder.try(create)).stderr).toContain('the bridge cni0 already has 10.23.0.0/24');
    const addBridge = `ip netns add other
      sed 's/10.23/10.22/; s/cni0/cni1/; s/mynet/other/' /etc/cni/net.d/10-mynet.conf |
      CNI_COMMAND=ADD CNI_CONTAINERID=other CNI_IFNAME=eth0 CNI_NETNS=/run/netns/other CNI_PATH=/opt/cni/bin /usr/lib/cni/bridge`;
    const refused = await birch.try(addBridge);
    expect(refused.stdout).toMatch(/hedgerow0 already has .*docker network rm hedgerow/s);
    // The refused ADD left its bridge, on which release 1.1 of the plugin would fail once.
    await birch.sh(`ip netns del other; ip link del cni1
      docker rm -f four web-birch; docker network rm hedgerow
      ${addBridge}`);
    expect(await birch.sh('hedgerow up 2>&1')).toMatch(/Docker is skipped, .* the bridge cni1/);
  });
});

/** Writes the bridge file, connects a container, and returns the first three octets of its address. */
async function startContainer(host: BareHost): Promise<string> {
  // Gossip is faster than a reader, but not than a test.
  await until('the host knows the pool', () => host.sh('hedgerow pool ls | grep mynet'));
  const { address } = JSON.parse(await host.sh(readme.after('On all three hosts:'))).ips[0];
  expect(address).toMatch(/^10\.23\.\d+\.2\/24$/);
  return address.replace('.2/24', '');
}
