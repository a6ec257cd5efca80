// Networks of host-local, in which only `ipam.type` has changed, on hosts that write routes.

import { expect, it, onTestFinished } from 'vitest';
import { commonBinaries } from '../callers/callerSetup.ts';
import { openPage } from '../callers/docPage.ts';
import { advisedArguments } from '../support/advice.ts';
import { createCleanup } from '../support/cleanup.ts';
import { canPing, createLan } from '../support/namespaces.ts';
import { requires } from '../support/requires.ts';
import { createSubnets, shellIn } from '../support/subnets.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { createShellHost, lastLine, type ShellHost } from './shellHost.ts';

const page = openPage('getting-started.md');
const file = '/etc/cni/net.d/10-mynet.conf';
const hostLocal = '/usr/lib/cni/host-local';
const needs = {
  root: true,
  netns: true,
  binaries: [...commonBinaries, 'ping', 'bridge', 'iptables', 'nft', 'jq'],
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
    const added = await alder.type(page.after('a /24 for each host:'));
    expect(added.stderr).not.toContain('warning');

    const [first, second] = await Promise.all([startContainer(alder), startContainer(birch)]);
    expect(first).toBe('10.22.0.2/24');
    expect(second).toMatch(/^10\.22\.[1-9]\d*\.2\/24$/);
    // Although the file has `ipMasq`, the ping must arrive from the container's own address.
    await alder.type(
      `ip netns exec web iptables -A INPUT ! -s ${second.replace('/24', '')} -j DROP`,
    );
    await until('the ping is answered', () => birch.type(page.after('reaches the first:')));
    await alder.type(`ip netns exec web ping -c 1 ${second.replace('/24', '')}`);
    const range = await birch.type(page.after('while the host has none:'));
    expect(range.stdout.trim()).toBe(second.replace('.2/24', '.0/24'));
    await until('the tunnels are counted apart from the containers', () =>
      alder.type('hedgerow status | grep "2 addresses in use, and 2 for the tunnel"'),
    );
    // The bridge has its gateway now, so the plugin refuses the other blocks.
    const refused = await alder.type(
      `export CNI_ARGS=IP=10.22.1.2; ! ${call('ADD', 'hedgerow-ipam')}`,
    );
    expect(JSON.parse(refused.stdout)).toMatchObject({
      code: 103,
      details: expect.stringContaining('outside 10.22.0.0/24'),
    });
    const onlyOtherBlocks = `sed 's|"routes"|"exclude": ["10.22.0.0/24"], &|' ${file}`;
    const full = await alder.type(`! ${call('ADD', 'hedgerow-ipam', onlyOtherBlocks)}`);
    expect(full.stdout).toContain('bridge cni0 is full');
    await alder.type(
      call('ADD', 'hedgerow-ipam', `${onlyOtherBlocks} | sed 's/"bridge",/"ptp",/'`),
    );
    const doctor = await until('doctor accepts the network', () => birch.type('hedgerow doctor'));
    expect(doctor.stdout).toContain('no pool overlaps another network');
    expect(doctor.stdout.replace(/\s+/g, ' ')).toContain('write "mtu": 1450');

    // The warning about a foreign bridge shows that the agent has inspected the host since cni0 appeared.
    await birch.type('ip link add old0 up type bridge && ip address add 10.22.1.1/24 dev old0');
    await until('status warns', () => birch.type('hedgerow status 2>&1 | grep old0'));
    expect((await birch.type('hedgerow status 2>&1')).stdout).not.toContain('cni0');
  },
);

it.skipIf(requires(needs))(
  'a host keeps reaching a LAN behind its router: pool add and pool grow warn, and the advice for macvlan is harmless',
  async () => {
    const cleanup = createCleanup();
    onTestFinished(() => cleanup.run());
    const subnets = await createSubnets(cleanup);
    const [lanHost, printer] = [await subnets.addHost('alder'), await subnets.addHost('printer')];
    const home = createHome(cleanup);
    const alder = await createShellHost(cleanup, home, lanHost, { name: 'alder', config });
    await alder.type('hedgerow init --pool default=198.18.3.0/24');
    await startAgent(alder);
    await until('the pool has its blackhole', () => alder.type('ip route | grep blackhole'));

    for (const command of ['add lan=198.18.2.0/24', 'grow default 198.18.2.0/23']) {
      const { stderr } = await alder.type(`! hedgerow pool ${command}`);
      expect(stderr).toMatch(/this host reaches 198\.18\.2\.1.*routes=none.*--yes/s);
    }
    // A firewall that rejects a whole prefix is no machine in it.
    await shellIn(
      subnets.router,
      `ip route add 10.9.0.0/16 via ${printer.address}
      nft insert rule inet cloud forward ip daddr 10.9.0.0/16 reject`,
    );
    expect((await alder.type('hedgerow pool add free=10.9.0.0/16')).stderr).not.toContain(
      'warning',
    );

    const ipam = { subnet: '198.18.2.0/24', rangeStart: '198.18.2.200', rangeEnd: '198.18.2.216' };
    const network = { cniVersion: '1.0.0', name: 'lan', type: 'macvlan', ipam };
    const add = call('ADD', 'hedgerow-ipam', `echo '${JSON.stringify(network)}'`);
    const refused = await alder.type(`! ${add}`);
    await alder.type(`hedgerow ${advisedArguments(refused.stdout, 'pool add').join(' ')}`);
    expect((await until('ADD succeeds', () => alder.type(add))).stdout).toContain('198.18.2.2');
    // The agent has written the routes for all pools once a later one has its blackhole.
    await alder.type('hedgerow pool add later=10.10.0.0/16');
    await until('the routes are written', () => alder.type('ip route | grep 10.10.0.0/16'));
    expect(await canPing(lanHost, printer.address)).toBe(true);
  },
);

/** The command that calls an IPAM plugin directly, with the network that the command `source` prints. */
function call(verb: string, plugin: string, source = `cat ${file}`): string {
  return `${source} | CNI_COMMAND=${verb} CNI_CONTAINERID=c CNI_IFNAME=eth0 CNI_NETNS=/c CNI_PATH=/ ${plugin}`;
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
  // Most files of host-local masquerade, and set no MTU.
  await host.write(
    file,
    JSON.stringify({ ...JSON.parse(page.file(file)), ipMasq: true, mtu: undefined }),
  );
  await until('the host knows the pool', () => type('hedgerow pool ls | grep mynet'));
  await type(call('ADD', hostLocal));
  await expect(type(call('ADD', 'hedgerow-ipam'))).rejects.toThrow(
    'still has a lease of 10.22.0.2',
  );
  await type(call('DEL', hostLocal));
  const { stdout } = await type(page.after('connect a network namespace on each host:'));
  return JSON.parse(stdout).ips[0].address;
}
