// Three peers of `openRanges` beside three clients of three etcd servers. TMPDIR selects the disk. Run with
//   npm run bench -- --only ranges [--crowd 30] [--write]
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { etcdBin } from '../tests/kubernetes/lab/tools.ts';
import { createCleanup } from '../tests/support/cleanup.ts';
import { mustRun } from '../tests/support/run.ts';
import { createHome } from '../tests/support/testNode.ts';
import { createSection, describeDateAndLoad, describeMachine, logProgress } from './page.ts';
import { openPeers, startEtcdHosts, startPeerHosts } from './ranges/hosts.ts';
import { cpuOfHosts, measureFill, measureGrowth, untilAllWatched } from './ranges/measure.ts';
import { rangeCount } from './ranges/subject.ts';
import { table } from './tables.ts';

const { values } = parseArgs({
  options: { crowd: { type: 'string' }, write: { type: 'boolean', default: false } },
});
const crowds = values.crowd?.split(',').map(Number) ?? [];
if (crowds.some((size) => !Number.isInteger(size) || size < 2 || size > rangeCount))
  throw new Error(
    `--crowd must list whole numbers from 2 to ${rangeCount}, not "${values.crowd}".`,
  );

const program = join(await etcdBin(), 'etcd');
const [version] = /[\d.]+/.exec((await mustRun(program, ['--version'])).stdout) ?? [];
const conditions = describeDateAndLoad();
const section = createSection('Ranges beside etcd');
const cleanup = createCleanup();

const withRatio = (ms: number, baseMs: number): readonly string[] => [
  ms.toFixed(1),
  baseMs.toFixed(1),
  (ms / baseMs).toFixed(2),
];

async function compareWithEtcd(): Promise<void> {
  logProgress('filling the pool on etcd');
  const etcdMs = await measureFill(await startEtcdHosts(cleanup, createHome(cleanup), program));
  await cleanup.run();

  logProgress('filling the pool with three peers');
  const home = createHome(cleanup);
  const hosts = startPeerHosts(cleanup, home, 3);
  const hedgerowMs = await measureFill(await openPeers(hosts, home));
  logProgress('requesting 100 ranges for one peer');
  await Promise.all(hosts.map((host) => host.call('close')));
  const { firstMs, hundredthMs } = await measureGrowth(await openPeers(hosts, home));

  section.print(`\`npm run bench -- --only ranges\` lets three hosts fill a /16 with /24s, all at once, while each watches all ranges. A host is a process with a peer of \`openRanges\`,
or with a gRPC client of one of three servers of etcd ${version}. For each range, that client lists the subnets, and creates the key of a random free one unless it exists.
Both use their default settings, loopback and the same disk, and etcd's traffic is not encrypted. CPU time is the sum over hosts and servers, from when each host has one
range until each has seen all ${rangeCount}.

Machine: ${describeMachine(home)}; ${conditions}.

${table(['<measure', 'Hedgerow', 'etcd', 'ratio'], [['CPU ms per range', ...withRatio(hedgerowMs, etcdMs)]])}

The same three processes, whose code is compiled by now, then form a new cluster, in which one peer requests ranges alone. The figures are the medians of its
ranges 95 to 105 and 2 to 12, each until all three have seen it.

${table(['<measure', '100th range', 'first ranges', 'ratio'], [['CPU ms of the three peers', ...withRatio(hundredthMs, firstMs)]])}`);
  await cleanup.run();
}

/** Returns a row of the table. */
async function measureCrowd(size: number): Promise<readonly string[]> {
  logProgress(`starting ${size} peers at once`);
  const home = createHome(cleanup);
  const hosts = startPeerHosts(cleanup, home, size);
  const importMs = await cpuOfHosts(hosts);
  const startMs = performance.now();
  const { cpuMs } = await openPeers(hosts, home);
  await untilAllWatched(hosts, size);
  const elapsedMs = performance.now() - startMs;
  const openMs = (await cpuMs()) - importMs;
  await cleanup.run();
  const times = [importMs, openMs, openMs / size, elapsedMs];
  return [String(size), ...times.map((ms) => (ms / 1000).toFixed(1))];
}

try {
  await compareWithEtcd();
  const rows: (readonly string[])[] = [];
  for (const size of crowds) rows.push(await measureCrowd(size));
  if (rows.length > 0)
    section.print(`
With \`--crowd ${values.crowd}\`, that many processes start and import the library. One founds a cluster, and all others join at once with its invitation.
A process repeats \`openRanges\` if its wait or its handshake times out.

${table(['peers', 'CPU s to start and import', 'then CPU s until all list all ranges', 'per peer', 'elapsed s'], rows)}`);
} finally {
  await cleanup.run();
}
if (values.write) section.write();
