// Compares TCP throughput through a tunnel of Hedgerow with one that is set up by hand. Needs iperf3. Run as root with
//   npm run bench -- --only throughput [--routes wireguard|vxlan] [--runs 15] [--write]
import { parseArgs } from 'node:util';
import { type Member, startPod, untilReached } from '../tests/network/routedCluster.ts';
import { runOn, Site } from '../tests/network/wireguardHosts.ts';
import { createCleanup } from '../tests/support/cleanup.ts';
import { until } from '../tests/support/until.ts';
import { enterCpuGroup } from './cpuGroup.ts';
import { type Container, manualHost, tunnelOf } from './manualTunnels.ts';
import { createSection, describeDateAndLoad, describeMachine, logProgress } from './page.ts';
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
const seconds = 1;
const cleanup = createCleanup();
const cpuSeconds = enterCpuGroup(cleanup);

/** A sending and a receiving container, on two hosts. */
type ContainerPair = readonly [Container, Container];

/** Each floor's script removes more of the firewall. NAT rules see only the first packet of a flow, so the first keeps them. */
const baselineScripts: Readonly<Record<string, string>> = {
  'floor: ratio with empty chains': `nft list chains |
    awk '$1 == "table" { table = $2 " " $3 } $1 == "chain" { chain = $2 } /type filter/ { print "flush chain", table, chain }' |
    nft -f -`,
  'floor: ratio without our chains': `nft flush ruleset; ${tunnel.firewall}`,
};

async function addMember(site: Site, name: string): Promise<Member> {
  return site.addMember(await site.addHost(name), [values.routes, ...tunnel.options]);
}

/** Returns the rate at which one TCP stream arrives, in Mbit per second and per CPU second. */
async function transfer([sender, receiver]: ContainerPair): Promise<{
  elapsed: number;
  cpu: number;
}> {
  const cpuBefore = cpuSeconds();
  const send = async (): Promise<string> => {
    await until('iperf3 listens', async () => (await runOn(receiver, 'ss -Hltn')) !== '');
    return runOn(sender, `iperf3 --client ${receiver.addresses[0]} --time ${seconds} --json`);
  };
  const [report] = await Promise.all([
    send(),
    runOn(receiver, 'timeout 30 iperf3 --server --one-off'),
  ]);
  const { bits_per_second: rate, bytes } = JSON.parse(report).end.sum_received;
  return { elapsed: rate / 1e6, cpu: (8 * bytes) / 1e6 / (cpuSeconds() - cpuBefore) };
}

try {
  const conditions = describeDateAndLoad();
  const site = await Site.createWithoutCapture(cleanup);
  const [a, b] = [await addMember(site, 'a'), await addMember(site, 'b')];
  const hedgerowPair: ContainerPair = [
    await startPod(site.subnets, a),
    await startPod(site.subnets, b),
  ];
  const [c, d] = [await manualHost(site, 'c', '10.9.1'), await manualHost(site, 'd', '10.9.2')];
  const setUp = await tunnel.connect([c, d], cleanup);
  for (const { host } of [c, d]) await runOn(host, tunnel.firewall);
  const manual: ContainerPair = [c.container, d.container];
  for (const path of [hedgerowPair, manual]) {
    await untilReached(...path);
    // The first transfer discovers the path's MTU.
    await transfer(path);
  }
  logProgress(`measuring ${runs} pairs`);
  const pairs = await measurePairs(runs, [hedgerowPair, manual], transfer);
  const spreadsBy = (time: 'elapsed' | 'cpu'): ReturnType<typeof spreadsOf> =>
    spreadsOf(pairs.map((pair) => ({ ours: pair.ours[time], peer: pair.peer[time] })));
  const spreads = spreadsBy('elapsed');
  const rows = [
    ['Hedgerow, Mbit/s', ...spreads.ours],
    ['by hand, Mbit/s', ...spreads.peer],
    ['ratio within a pair', ...spreads.ratio],
    ['ratio per CPU second', ...spreadsBy('cpu').ratio],
  ];
  for (const { agent } of [a, b]) await agent.kill();
  for (const [label, script] of Object.entries(baselineScripts)) {
    logProgress(label);
    for (const { host } of [a, b]) await runOn(host, script);
    const rateOf = async (path: ContainerPair): Promise<number> => (await transfer(path)).elapsed;
    rows.push([
      label,
      ...spreadsOf(await measurePairs(runs, [hedgerowPair, manual], rateOf)).ratio,
    ]);
  }
  const section = createSection(tunnel.title);
  section.print(`One \`iperf3\` TCP stream runs over IPv4 between containers on two hosts (\`npm run bench -- --only throughput --routes ${values.routes}\`). Hosts and their router are network namespaces
on one machine, so the CPU sets the limit. Two hosts run agents with \`--routes ${values.routes} ${tunnel.options.join(' ')}\`. ${setUp} They take turns in ${runs} pairs of ${seconds} s runs. The goal is a median ratio of at least ${tunnel.goal}.
Other work on the machine disturbs elapsed time, so one row divides the bytes by the CPU time of a cgroup with all hosts.

For the floors, the agents are killed. Their filter chains are first emptied, which bounds what any order of rules or an early accept could gain, and then deleted.
Established flows cannot skip the checks for forged sources, which precede connection tracking, or the tunnel filter, which must stop a removed host at once.

Machine: ${describeMachine('.')}; ${conditions}.

${table(['<measure', 'median', 'lowest', 'highest'], rows)}`);
  if (values.write) section.write();
} finally {
  await cleanup.run();
}
