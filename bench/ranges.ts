// Three peers of `openRanges` beside three clients of three etcd servers, and many peers that join at once.
import { parseArgs } from 'node:util';
import type { Cleanup } from '../tests/support/cleanup.ts';
import { createHome } from '../tests/support/testNode.ts';
import { findEtcd } from './ipam/etcd.ts';
import { openPeers, startEtcdHosts, startPeerHosts } from './ranges/hosts.ts';
import { cpuOfHosts, measureFill, untilAllWatched } from './ranges/measure.ts';
import { rangeCount } from './ranges/subject.ts';
import { logProgress, runSection } from './section.ts';
import { formatFigure, table } from './tables.ts';

const { values } = parseArgs({ options: { crowd: { type: 'string', default: '30' } } });
const crowd = Number(values.crowd);
if (!Number.isInteger(crowd) || crowd < 2 || crowd > rangeCount)
  throw new Error(`--crowd must be a whole number from 2 to ${rangeCount}, not "${values.crowd}".`);

/** One peer founds a cluster, and the others join at once. The import of the library does not count. */
async function describeCrowd(cleanup: Cleanup): Promise<string> {
  logProgress(`starting ${crowd} peers at once`);
  const home = createHome(cleanup);
  const hosts = startPeerHosts(cleanup, home, crowd);
  const importMs = await cpuOfHosts(hosts);
  const startMs = performance.now();
  const { cpuMs } = await openPeers(hosts, home);
  await untilAllWatched(hosts, crowd);
  const seconds = (performance.now() - startMs) / 1000;
  const cpuSeconds = ((await cpuMs()) - importMs) / crowd / 1000;
  return `When ${crowd} peers join at once, all see all ranges after ${formatFigure(seconds)} s, and ${formatFigure(cpuSeconds)} s of CPU each.`;
}

await runSection(async (cleanup) => {
  const { program, version } = await findEtcd();
  logProgress('filling the pool on etcd');
  const etcdMs = await measureFill(await startEtcdHosts(cleanup, createHome(cleanup), program));
  await cleanup.run();
  logProgress('filling the pool with three peers');
  const home = createHome(cleanup);
  const hedgerowMs = await measureFill(await openPeers(startPeerHosts(cleanup, home, 3), home));
  await cleanup.run();
  const row = ['CPU per range, all processes', ...[hedgerowMs, etcdMs].map(formatFigure)];
  return `Three processes fill a /16 with /24s, and watch all ranges. Each has a peer of \`openRanges\`, or a client of three servers of etcd ${version}, which lists the ranges and creates a free one's key.
Here and below, both have default settings and the same disk, and only Hedgerow encrypts its traffic.

${table(['ms', 'Hedgerow', 'etcd'], [row])}

${await describeCrowd(cleanup)}`;
});
