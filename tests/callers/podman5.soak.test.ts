// Podman 5 as docs/reference/podman.md sets it up, on two hosts. Debian 13's packages are fetched the first time.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { requires } from '../support/requires.ts';
import { until } from '../support/until.ts';
import { commonBinaries } from './callerSetup.ts';
import { debian13Needs } from './debian13.ts';
import { createPodmanHosts, type PodmanHost, page, startAgent } from './podmanHost.ts';

const needs = {
  ...debian13Needs,
  netns: true,
  binaries: [...commonBinaries, ...debian13Needs.binaries],
};

/** Containers that start at once on each host. */
const each = 6;
/** A start is a second of work on a busy machine. */
const patienceMs = 600_000;
const sleeping = ['--cap-add', 'NET_RAW', 'busybox', 'sleep', '100000'];

describe.skipIf(requires(needs))('Podman 5', { timeout: patienceMs }, () => {
  const cleanup = createCleanup();
  let [first, second] = [undefined as never as PodmanHost, undefined as never as PodmanHost];
  beforeAll(async () => {
    [first, second] = (await createPodmanHosts(cleanup, 2)) as [PodmanHost, PodmanHost];
    const create = page.after('## A network across hosts\n\nOn each host:');
    await Promise.all([first.type(create), second.type(create)]);
  }, patienceMs);
  afterAll(() => cleanup.run());

  it('runs the documented examples of ports, fixed addresses, dual stack and a LAN', async () => {
    await first.type(page.after('Then, on any of them:'));
    expect(await addressesOf(first, ['db'])).toEqual(['10.244.201.9']);
    const fetched = await second.type('busybox wget -q -O - http://192.0.2.1:8080/hostname');
    expect(fetched.stdout.trim()).not.toBe('');
    const wish = ['run', '--network', 'pods', '--ip', '10.244.201.9', 'busybox', 'true'];
    expect((await first.podman(...wish)).stderr).toMatch(/is in use by db /);
    expect((await second.podman(...wish)).stderr).toMatch(/belongs to host p1/);
    await second.type(page.after('IPv4 and IPv6 at once:'));
    const both = await addressesOf(second, ['two']);
    expect(both).toHaveLength(2);
    await start(first, 'six', '--network', 'pods');
    await untilReached(first, 'six', both[0] ?? '');
    await second.type(page.after("the name of the host's interface:"));
    const [onLan = ''] = await addressesOf(second, ['printer']);
    await until('the other host reaches it', () => first.type(`ping -c 1 -W 1 ${onLan}`));
    await second.type(page.after('to reach other hosts:'));
    await start(second, 'bridged', '--network', 'bridged', '--mac-address', '02:00:00:00:00:07');
    expect((await second.podman('exec', 'bridged', 'ip', 'link')).stdout).toContain(':07 brd');
    expect(page.untyped()).toEqual([]);
    await remove(first, 'web', 'db', 'six');
    await remove(second, 'two', 'printer', 'bridged');
  });

  it('12 containers on two hosts get an address each, and reach each other', async () => {
    const names = Array.from({ length: each }, (_, at) => `many-${at}`);
    const hosts = [first, second];
    await Promise.all(hosts.flatMap((host) => names.map((name) => start(host, name))));
    const found = await Promise.all(hosts.map((host) => addressesOf(host, names)));
    expect(new Set(found.flat()).size).toBe(2 * each);
    for (const [at, host] of hosts.entries()) {
      expect((await host.held()).map(({ address }) => address).sort()).toEqual(found[at]);
      await untilReached(host, 'many-0', found[1 - at]?.[0] ?? '');
    }
    expect((await first.podman('restart', '--time', '0', 'many-0')).stderr).toBe('');
    expect(await addressesOf(first, names)).toEqual(found[0]);
    await Promise.all(hosts.map((host) => remove(host, ...names)));
  });

  it('starts and removes containers while the agent is dead', async () => {
    await start(first, 'early');
    await first.agent.kill();
    await start(first, 'late');
    await end(first, 'early', 'late');
    await start(first, 'last');
    await startAgent(first);
    expect((await first.held()).map(({ address }) => address)).toEqual(
      await addressesOf(first, ['last']),
    );
    await remove(first, 'last');
  });

  it('starts the network and the container of the documented Quadlet units', async () => {
    const units = ['fleet.network', 'mail.container'];
    for (const unit of units) {
      const path = `/etc/containers/systemd/${unit}`;
      await first.host.write(path, page.file(path));
    }
    const { stdout } = await first.type('/usr/libexec/podman/quadlet -dryrun');
    const lines = Array.from(stdout.matchAll(/^ExecStart=(.*)$/gm), ([, line = '']) => line);
    expect(lines).toHaveLength(units.length);
    // These two are for a service: there is no systemd here.
    const typed = lines.map((line) => line.replace(/--cgroups=split|--sdnotify=conmon/g, ''));
    for (const line of typed.toSorted((a) => (a.includes(' network create ') ? -1 : 1)))
      await first.type(
        line.replaceAll('%n', 'mail').replaceAll('%N', 'mail').replaceAll('%t', '/run'),
      );
    expect(await first.held()).toMatchObject([{ address: '10.244.0.25' }, { pool: 'default6' }]);
    await remove(first, 'systemd-mail');
  });

  it('connects bridges on two hosts that have a /22 and a /64 each', async () => {
    for (const pool of ['wide=10.22.0.0/16,block=22', 'wide6=fd00:22::/48,block=64'])
      await first.node.json('pool', 'add', `${pool},subnet=block`, '--yes');
    const create =
      'podman network create -d hedgerow -o type=bridge -o pools=wide+wide6 --interface-name ranged0 ranged';
    for (const host of [first, second]) {
      await until('the host knows the pools', () => host.type(create));
      await start(host, 'ranged', '--network', 'ranged');
    }
    const addresses = await addressesOf(second, ['ranged']);
    expect(addresses).toEqual([
      expect.stringMatching(/^10\.22\.\d+\.2$/),
      expect.stringMatching(/^fd00:22:.*:2$/),
    ]);
    for (const address of addresses) await untilReached(first, 'ranged', address);
    await Promise.all([first, second].map((host) => remove(host, 'ranged')));
  });
});

async function start(host: PodmanHost, name: string, ...how: readonly string[]): Promise<void> {
  const network = how.includes('--network') ? how : ['--network', 'pods', ...how];
  const { code, stderr } = await host.podman(
    'run',
    '--detach',
    '--name',
    name,
    ...network,
    ...sleeping,
  );
  expect(code, stderr).toBe(0);
}

async function end(host: PodmanHost, ...names: readonly string[]): Promise<void> {
  const ended = await host.podman('rm', '--force', '--time', '0', ...names);
  expect(ended).toMatchObject({ code: 0, stderr: '' });
}

/** Removes the last containers, and checks that no address stays allocated. */
async function remove(host: PodmanHost, ...names: readonly string[]): Promise<void> {
  await end(host, ...names);
  expect(await host.held()).toEqual([]);
}

interface Endpoint {
  readonly IPAddress: string;
  readonly GlobalIPv6Address: string;
}

/** The addresses that Podman reports, sorted. */
async function addressesOf(host: PodmanHost, names: readonly string[]): Promise<readonly string[]> {
  const format = ['--format', '{{json .NetworkSettings.Networks}}'];
  const { stdout } = await host.podman('inspect', ...format, ...names);
  const networks = stdout
    .trim()
    .split('\n')
    .map((line): Record<string, Endpoint> => JSON.parse(line));
  const all = networks.flatMap((each) => Object.values(each));
  return all
    .flatMap(({ IPAddress, GlobalIPv6Address }) => [IPAddress, GlobalIPv6Address])
    .filter((address) => address !== '')
    .sort();
}

/** A first packet may be lost while neighbours are looked for. */
async function untilReached(host: PodmanHost, name: string, address: string): Promise<void> {
  await until(`${name} reaches ${address}`, async () => {
    const { code, stdout, stderr } = await host.podman(
      'exec',
      name,
      'ping',
      '-c',
      '1',
      '-W',
      '1',
      address,
    );
    if (code !== 0) throw new Error(`${stdout}${stderr}`);
    return true;
  });
}
