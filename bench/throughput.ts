// Compares TCP throughput through a tunnel of Hedgerow with one that is set up by hand. Needs iperf3. Run as root with
//   npm run bench -- --only throughput [--routes wireguard|vxlan] [--runs 15] [--write]
import { parseArgs } from 'node:util';
import { startPod, untilReached } from '../tests/network/routedCluster.ts';
import { on, Site } from '../tests/network/wireguardHosts.ts';
import { createCleanup } from '../tests/support/cleanup.ts';
import { until } from '../tests/support/until.ts';
import { enterCpuGroup } from './cpuGroup.ts';
import { type Container, manualHost, tunnelOf } from './manualTunnels.ts';
import { circumstances, createSection, machine, progress } from './page.ts';
import { measurePairs, spreadsOf } from './pairs.ts';
import { table } from './tables.ts';

const { values } = parseArgs({
  options: {
    routes: { type: 'string', default: 'wireguard' },
    runs: { type: 'string', default: '15' },
    write: { type: 'boolean' },
  },
});
const runs = Number(values.runs);
const tunnel = tunnelOf(values.routes);
const seconds = 2;
const cleanup = createCleanup();
const cpuSeconds = enterCpuGroup(cleanup);

/** A sending and a receiving container, on two hosts. */
type Path = readonly [Container, Container];

async function hedgerowContainer(site: Site, name: string): Promise<Container> {
  const member = await site.addMember(await site.addHost(name), [values.routes, ...tunnel.options]);
  return startPod(site.subnets, member);
}

/** Returns the rate at which one TCP stream arrives, in Mbit per second and per CPU second. */
async function transfer([sender, receiver]: Path): Promise<{ elapsed: number; cpu: number }> {
  const cpuBefore = cpuSeconds();
  const send = async (): Promise<string> => {
    await until('iperf3 listens', async () => (await on(receiver, 'ss -Hltn')) !== '');
    return on(sender, `iperf3 --client ${receiver.addresses[0]} --time ${seconds} --json`);
  };
  const [report] = await Promise.all([
    send(),
    on(receiver, 'timeout 30 iperf3 --server --one-off'),
  ]);
  const { bits_per_second: rate, bytes } = JSON.parse(report).end.sum_received;
  return { elapsed: rate / 1e6, cpu: (8 * bytes) / 1e6 / (cpuSeconds() - cpuBefore) };
}

try {
  const began = circumstances();
  const site = await Site.createWithoutCapture(cleanup);
  const ours: Path = [await hedgerowContainer(site, 'a'), await hedgerowContainer(site, 'b')];
  const [c, d] = [await manualHost(site, 'c', '10.9.1'), await manualHost(site, 'd', '10.9.2')];
  const setUp = await tunnel.connect([c, d], cleanup);
  const manual: Path = [c.container, d.container];
  for (const path of [ours, manual]) {
    await untilReached(...path);
    // The first transfer discovers the path's MTU.
    await transfer(path);
  }
  progress(`measuring ${runs} pairs`);
  const pairs = await measurePairs(runs, [ours, manual], transfer);
  const spreadsBy = (time: 'elapsed' | 'cpu'): ReturnType<typeof spreadsOf> =>
    spreadsOf(pairs.map((pair) => ({ ours: pair.ours[time], peer: pair.peer[time] })));
  const spreads = spreadsBy('elapsed');
  const rows = [
    ['Hedgerow, Mbit/s', ...spreads.ours],
    ['by hand, Mbit/s', ...spreads.peer],
    ['ratio within a pair', ...spreads.ratio],
    ['ratio per CPU second', ...spreadsBy('cpu').ratio],
  ];
  const section = createSection(tunnel.title);
  section.print(`One \`iperf3\` TCP stream runs over IPv4 between containers on two hosts (\`npm run bench -- --only throughput --routes ${values.routes}\`). Hosts and their router are network namespaces
on one machine, so the CPU sets the limit. Two hosts run agents with \`--routes ${values.routes} ${tunnel.options.join(' ')}\`. ${setUp} They take turns in ${runs} pairs of ${seconds} s runs. The goal is a median ratio of at least ${tunnel.goal}.
Other work on the machine disturbs elapsed time, so the last row divides the bytes by the CPU time of a cgroup with all hosts.

Machine: ${machine('.')}; ${began}.

${table(['<measure', 'median', 'lowest', 'highest'], rows)}`);
  if (values.write) section.write();
} finally {
  await cleanup.run();
}
