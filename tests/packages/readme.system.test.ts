// The README's quick start for hosts, typed as it stands on three systemd hosts in different subnets. Two of them have Docker.

import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { openPage } from '../callers/docPage.ts';
import { createCleanup } from '../support/cleanup.ts';
import { patienceMs } from '../support/patience.ts';
import { requires } from '../support/requires.ts';
import { createSubnets } from '../support/subnets.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { type BareHost, createBareHost } from './bareHost.ts';
import { builtPackage } from './builtPackage.ts';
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
    async function create(name: string, hasDocker: boolean): Promise<BareHost> {
      const host = await createBareHost(cleanup, {
        name,
        home,
        debian,
        on: await subnets.addHost(name),
        runtimes: hasDocker ? ['containerd', 'docker'] : [],
        extraPackages: ['dnsmasq-base', 'aardvark-dns'],
      });
      await host.sh('ln -s /usr/bin/busybox /usr/local/bin/ping');
      // Node needs this library, and a minimal Debian lacks it.
      await host.sh('rm /usr/lib/*/libatomic.so*');
      return host;
    }
    hosts = await Promise.all([
      create('alder', true),
      create('birch', true),
      create('cedar', false),
    ]);
  }, timeout);

  it('gives three hosts a /24 each, whose containers ping each other through the bridge file', async () => {
    const [alder, birch, cedar] = hosts;
    const join = readme.after('with that token:');
    await birch.sh(
      join.replace('TOKEN', tokenIn(await alder.sh(readme.after('On the first host:')))),
    );
    await cedar.sh(join.replace('TOKEN', tokenIn(await alder.sh('hedgerow up'))));
    await alder.sh(readme.after('gives each host a /24:'));

    const ranges = await Promise.all(hosts.map(startContainer));
    expect(new Set(ranges).size).toBe(3);
    for (const host of hosts) {
      const printed = await vi.waitFor(
        async () => {
          const text = await host.sh(readme.after('and list the ranges:'));
          for (const [at, name] of ['alder', 'birch', 'cedar'].entries())
            expect(text).toContain(`${name}  ${ranges[at]}.0/24`);
          return text;
        },
        { timeout: patienceMs, interval: 1000 },
      );
      expectSample(printed, readme, 'the table of ranges:');
      for (const range of ranges)
        await until(`${range}.2 answers`, () => host.sh(`ip netns exec web ping -c 1 ${range}.2`));
    }
  });

  it('leaves doctor nothing to report or skip, although the hosts lack a library that Node needs', async () => {
    const report = await until('doctor finds no problem', () => hosts[2].sh('hedgerow doctor'));
    expect(report).not.toContain('no packets were sent');
  });

  it('then connects Docker containers by name', async () => {
    const [alder, birch] = hosts;
    await alder.sh(readme.after('On one host with Docker:'));
    expect(await birch.sh(readme.after('by its name:'))).toContain('3 packets received');
    expect(readme.untyped()).toEqual([expect.stringContaining('npm run demo')]);
  });
});

/** Writes the bridge file, connects a container, and returns the first three octets of its address. */
async function startContainer(host: BareHost): Promise<string> {
  // Gossip is faster than a reader, but not than a test.
  await until('the host knows the pool', () => host.sh('hedgerow pool ls | grep mynet'));
  const { address } = JSON.parse(await host.sh(readme.after('On all three hosts:'))).ips[0];
  expect(address).toMatch(/^10\.22\.\d+\.2\/24$/);
  return address.replace('.2/24', '');
}
