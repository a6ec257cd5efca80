// Compares TCP throughput through `routes: wireguard` with WireGuard set up by hand. Needs iperf3. Run as root with
//   npm run bench -- --only throughput [--runs 15] [--write]
import { parseArgs } from 'node:util';
import { type Pod, startPod, untilReached } from '../tests/network/routedCluster.ts';
import { on, Site } from '../tests/network/wireguardHosts.ts';
import { createCleanup } from '../tests/support/cleanup.ts';
import type { Host } from '../tests/support/namespaces.ts';
import { until } from '../tests/support/until.ts';
import { circumstances, createSection, machine, median, progress } from './page.ts';
import { table } from './tables.ts';

const { values } = parseArgs({
  options: {
    runs: { type: 'string', default: '15' },
    write: { type: 'boolean' },
  },
});
const runs = Number(values.runs);
const seconds = 2;
const cleanup = createCleanup();

type Container = Omit<Pod, 'remove'>;
/** A sending and a receiving container, on two hosts. */
type Path = readonly [Container, Container];

async function hedgerowContainer(site: Site, name: string): Promise<Container> {
  const member = await site.addMember(await site.addHost(name), [
    'wireguard',
    '--forwarding',
    'on',
  ]);
  return startPod(site.subnets, member);
}

/** A host with its own WireGuard device. Its container is in `subnet`, the first three bytes of a /24. */
interface ManualHost {
  readonly host: Host;
  readonly key: string;
  readonly subnet: string;
  readonly container: Container;
}

async function manualHost(site: Site, name: string, subnet: string): Promise<ManualHost> {
  const host = await site.addHost(name);
  const container = await site.subnets.addContainer(`${name}-pod`);
  await on(host, 'ip link add wg0 type wireguard');
  cleanup.add(`wg0 of ${name}`, async () => void (await on(host, 'ip link delete wg0')));
  const key = await on(
    host,
    `wg genkey | wg set wg0 listen-port 51820 private-key /dev/stdin
    ip link set wg0 mtu 1420 up
    ip link add pod up type veth peer name eth0 netns ${container.name}
    ip address add ${subnet}.1/24 dev pod
    wg show wg0 public-key`,
  );
  await on(
    container,
    `ip link set eth0 up
    ip address add ${subnet}.2/24 dev eth0
    ip route add default via ${subnet}.1`,
  );
  return { host, key: key.trim(), subnet, container: { ...container, addresses: [`${subnet}.2`] } };
}

async function addPeer({ host }: ManualHost, peer: ManualHost): Promise<void> {
  await on(
    host,
    `wg set wg0 peer ${peer.key} endpoint ${peer.host.address}:51820 allowed-ips ${peer.subnet}.0/24
    ip route add ${peer.subnet}.0/24 dev wg0`,
  );
}

/** Returns the rate at which one TCP stream arrives, in Mbit/s. */
async function transfer([sender, receiver]: Path): Promise<number> {
  const send = async (): Promise<string> => {
    await until('iperf3 listens', async () => (await on(receiver, 'ss -Hltn')) !== '');
    return on(sender, `iperf3 --client ${receiver.addresses[0]} --time ${seconds} --json`);
  };
  const [report] = await Promise.all([
    send(),
    on(receiver, 'timeout 30 iperf3 --server --one-off'),
  ]);
  return JSON.parse(report).end.sum_received.bits_per_second / 1e6;
}

/** Measures both paths in turn. The order alternates, so that a changing load favours neither. */
async function pairedRows(ours: Path, manual: Path): Promise<readonly (readonly string[])[]> {
  const pairs: { ours: number; manual: number }[] = [];
  for (let run = 0; run < runs; run++) {
    if (run % 2 === 0) pairs.push({ ours: await transfer(ours), manual: await transfer(manual) });
    else pairs.push({ manual: await transfer(manual), ours: await transfer(ours) });
  }
  const row = (label: string, digits: number, all: readonly number[]): readonly string[] => [
    label,
    ...[median(all), Math.min(...all), Math.max(...all)].map((each) => each.toFixed(digits)),
  ];
  return [
    row(
      'Hedgerow, Mbit/s',
      0,
      pairs.map((pair) => pair.ours),
    ),
    row(
      'by hand, Mbit/s',
      0,
      pairs.map((pair) => pair.manual),
    ),
    row(
      'ratio within a pair',
      2,
      pairs.map((pair) => pair.ours / pair.manual),
    ),
  ];
}

try {
  const began = circumstances();
  const site = await Site.createWithoutCapture(cleanup);
  const ours: Path = [await hedgerowContainer(site, 'a'), await hedgerowContainer(site, 'b')];
  const [c, d] = [await manualHost(site, 'c', '10.9.1'), await manualHost(site, 'd', '10.9.2')];
  await Promise.all([addPeer(c, d), addPeer(d, c)]);
  const manual: Path = [c.container, d.container];
  for (const path of [ours, manual]) {
    await untilReached(...path);
    // The first transfer discovers the path's MTU.
    await transfer(path);
  }
  progress(`measuring ${runs} pairs`);
  const rows = await pairedRows(ours, manual);
  const isInKernel = (await on(c.host, 'ip link show type wireguard')).includes('wg0');
  const section = createSection('Throughput of the encrypted tunnel');
  section.print(`One \`iperf3\` TCP stream runs over IPv4 between containers on two hosts (\`npm run bench -- --only throughput\`). Hosts and their router are network namespaces
on one machine, so the CPU sets the limit. Two hosts run agents with \`--routes wireguard --forwarding on\`. Two others route their containers straight into a WireGuard device
with an MTU of 1,420, and have no firewall rules. Both use ${isInKernel ? "the kernel's module" : 'wireguard-go'}. They take turns in ${runs} pairs of ${seconds} s runs. The goal is a median ratio of at least 0.85.

Machine: ${machine('.')}; ${began}.

${table(['<measure', 'median', 'lowest', 'highest'], rows)}`);
  if (values.write) section.write();
} finally {
  await cleanup.run();
}
