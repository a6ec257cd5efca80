// The guide's network of host-local, in which only `ipam.type` has changed, on two hosts with the real bridge plugin.

import { expect, it, onTestFinished } from 'vitest';
import { commonBinaries } from '../callers/callerSetup.ts';
import { openPage } from '../callers/docPage.ts';
import { createCleanup } from '../support/cleanup.ts';
import { createLan } from '../support/namespaces.ts';
import { requires } from '../support/requires.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { createShellHost, lastLine, type ShellHost } from './shellHost.ts';

const page = openPage('how-to/cni-runtimes.md');
const file = '/etc/cni/net.d/10-mynet.conf';
const hostLocal = '/usr/lib/cni/host-local';
const needs = {
  root: true,
  netns: true,
  binaries: [...commonBinaries, 'ping', 'bridge', 'iptables', 'nft'],
};
/** The settings that `up` writes. */
const config = 'routes: vxlan\nforwarding: "on"\noffline-blocks: auto\npin-blocks: "on"\n';

it.skipIf(requires(needs))(
  'a host-local network with only ipam.type changed gives each host a /24, and containers ping across hosts',
  async () => {
    const cleanup = createCleanup();
    onTestFinished(() => cleanup.run());
    const lan = await createLan(cleanup);
    const home = createHome(cleanup);
    const addHost = async (name: string, address: string): Promise<ShellHost> =>
      createShellHost(cleanup, home, await lan.addHost(name, address), { name, config });
    const alder = await addHost('alder', '192.0.2.1');
    const birch = await addHost('birch', '192.0.2.2');
    const { stdout } = await alder.type('hedgerow init --pool other=10.245.0.0/16');
    await startAgent(alder);
    await birch.type(`hedgerow join ${lastLine(stdout)}`);
    await startAgent(birch);
    await alder.type(page.after('a /24 for each host:'));

    const [first, second] = await Promise.all([startContainer(alder), startContainer(birch)]);
    expect(first).toBe('10.22.0.2/24');
    expect(second).toMatch(/^10\.22\.[1-9]\d*\.2\/24$/);
    await until('the ping is answered', () => birch.type(page.after('reaches the first:')));
    await alder.type(`ip netns exec web ping -c 1 ${second.replace('/24', '')}`);
    // The bridge has its gateway now, so the plugin excludes the other blocks.
    const refused = await alder.type(`! CNI_ARGS=IP=10.22.1.2 ${call('ADD', 'hedgerow-ipam')}`);
    expect(JSON.parse(refused.stdout)).toMatchObject({
      code: 103,
      details: expect.stringContaining('exclu'),
    });
    const doctor = await until('doctor accepts the network', () => birch.type('hedgerow doctor'));
    expect(doctor.stdout).toContain('no pool overlaps another network');

    // The warning about a foreign bridge shows that the agent has inspected the host since cni0 appeared.
    await birch.type('ip link add old0 up type bridge && ip address add 10.22.1.1/24 dev old0');
    await until('status warns', () => birch.type('hedgerow status 2>&1 | grep old0'));
    expect((await birch.type('hedgerow status 2>&1')).stdout).not.toContain('cni0');
  },
);

/** The command that calls an IPAM plugin directly with the network. */
function call(verb: string, plugin: string): string {
  return `CNI_COMMAND=${verb} CNI_CONTAINERID=c CNI_IFNAME=eth0 CNI_NETNS=/c CNI_PATH=/ ${plugin} < ${file}`;
}

async function startAgent({ start, type }: ShellHost): Promise<void> {
  start('hedgerow agent');
  await type('hedgerow status --wait ready');
}

/** Installs the plugins and the network, ends host-local's last lease, connects a container, and returns its address. */
async function startContainer({ host, type }: ShellHost): Promise<string> {
  await type(
    'mkdir -p /opt/cni/bin && cp -n /usr/lib/cni/bridge dist/bin/hedgerow-ipam /opt/cni/bin',
  );
  await host.write(file, page.file(file));
  await until('the host knows the pool', () => type('hedgerow pool ls | grep mynet'));
  await type(call('ADD', hostLocal));
  await expect(type(call('ADD', 'hedgerow-ipam'))).rejects.toThrow(
    'still has a lease of 10.22.0.2',
  );
  await type(call('DEL', hostLocal));
  const { stdout } = await type(page.after('connect a network namespace on each host:'));
  return JSON.parse(stdout).ips[0].address;
}
