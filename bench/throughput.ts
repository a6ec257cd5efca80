// Compares TCP throughput through Hedgerow's encrypted tunnel with WireGuard that is set up by hand.
import { parseArgs } from 'node:util';
import { startPod, untilReached } from '../tests/network/routedCluster.ts';
import { runOn, Site } from '../tests/network/wireguardHosts.ts';
import { until } from '../tests/support/until.ts';
import { type ContainerPair, connectWireguard, manualHost } from './manualTunnels.ts';
import { formatPairs, measurePairs } from './pairs.ts';
import { logProgress, runSection } from './section.ts';
import { table } from './tables.ts';

const { values } = parseArgs({ options: { runs: { type: 'string', default: '15' } } });
const runs = Number(values.runs);

/** Returns the rate at which one TCP stream arrives, in Mbit per second. */
async function transfer([sender, receiver]: ContainerPair): Promise<number> {
  const send = async (): Promise<string> => {
    await until('iperf3 listens', async () => (await runOn(receiver, 'ss -Hltn')) !== '');
    return runOn(sender, `iperf3 --client ${receiver.addresses[0]} --time 1 --json`);
  };
  const [report] = await Promise.all([
    send(),
    runOn(receiver, 'timeout 30 iperf3 --server --one-off'),
  ]);
  return JSON.parse(report).end.sum_received.bits_per_second / 1e6;
}

await runSection(async (cleanup) => {
  const site = await Site.createWithoutCapture(cleanup);
  const addMember = async (name: string) =>
    site.addMember(await site.addHost(name), ['wireguard', '--forwarding', 'on']);
  const [a, b] = [await addMember('a'), await addMember('b')];
  const hedgerowPair: ContainerPair = [
    await startPod(site.subnets, a),
    await startPod(site.subnets, b),
  ];
  const [c, d] = [await manualHost(site, 'c', '10.9.1'), await manualHost(site, 'd', '10.9.2')];
  const implementation = await connectWireguard([c, d], cleanup);
  const manual: ContainerPair = [c.container, d.container];
  for (const path of [hedgerowPair, manual]) {
    await untilReached(...path);
    // The first transfer discovers the path's MTU.
    await transfer(path);
  }
  logProgress(`measuring ${runs} pairs`);
  const pairs = await measurePairs(runs, [hedgerowPair, manual], transfer);
  return `\`--routes wireguard\` takes turns with plain WireGuard, which has no firewall rules, in ${runs} pairs of \`iperf3\` runs. Both use ${implementation}.

${table(['Mbit/s', 'Hedgerow', 'WireGuard', 'ratio'], [['one TCP stream', ...formatPairs(pairs)]])}`;
});
