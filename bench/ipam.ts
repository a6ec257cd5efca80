// Three replicas of `openIpam` beside an allocator on three etcd members. TMPDIR selects the disk. Run with
//   npm run bench -- --only ipam [--names 50000] [--write]
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { etcdBin } from '../tests/kubernetes/lab/tools.ts';
import { createCleanup } from '../tests/support/cleanup.ts';
import { mustRun } from '../tests/support/run.ts';
import { createHome } from '../tests/support/testNode.ts';
import { startMinimalReplicas } from './ipam/bare.ts';
import { startEtcd } from './ipam/etcd.ts';
import { createReplicas } from './ipam/hedgerow.ts';
import { concurrentCallers, measure, measureSpeed, singleCallCount } from './ipam/measure.ts';
import { baselineText, growthTable, speedTable, stallTable } from './ipam/report.ts';
import { valueBytes } from './ipam/subject.ts';
import { createSection, describeDateAndLoad, describeMachine, logProgress } from './page.ts';

const { values } = parseArgs({
  options: {
    names: { type: 'string', default: '50000' },
    write: { type: 'boolean', default: false },
  },
});
const names = Number(values.names);
if (!Number.isInteger(names) || names < 2000 || names > 65_000)
  throw new Error(`--names must be a whole number from 2000 to 65000, not "${values.names}".`);

const formats = ['json', 'csv'] as const;
const program = join(await etcdBin(), 'etcd');
const [version] = /[\d.]+/.exec((await mustRun(program, ['--version'])).stdout) ?? [];
const conditions = describeDateAndLoad();
const section = createSection('The replicated allocator beside etcd');
const cleanup = createCleanup();
try {
  logProgress('starting etcd');
  const etcd = await measure(await startEtcd(cleanup, createHome(cleanup), program), names);
  await cleanup.run();

  logProgress('starting the floor');
  const tcpBaseline = await measureSpeed(
    await startMinimalReplicas(cleanup, createHome(cleanup), 'tcp'),
    names,
  );
  await cleanup.run();
  const libp2pBaseline = await measureSpeed(
    await startMinimalReplicas(cleanup, createHome(cleanup), 'libp2p'),
    names,
  );
  await cleanup.run();

  logProgress('starting Hedgerow');
  const home = createHome(cleanup);
  const { add, endPhase, stalls } = createReplicas(cleanup, home);
  const members = [await add(), await add(), await add()];
  await endPhase('founding and joining');
  const hedgerowFigures = await measure(members, names, endPhase);
  logProgress('adding a replica');
  const fourth = await add();
  await fourth.allocateEventually();
  await endPhase('joining with all names');

  logProgress('restoring a backup in a new cluster');
  for (const format of formats) await fourth.call('export', join(home, format), format);
  await endPhase('exporting all names');
  for (const member of [...members, fourth]) await member.kill();
  const restored = await add();
  await endPhase('founding and joining');
  for (const format of formats) await restored.call('import', join(home, format));
  await endPhase('importing all names');

  section.print(`\`npm run bench -- --only ipam\` fills three members of etcd ${version}, then three replicas of \`openIpam\`, with ${names.toLocaleString('en')} random names of 44 bytes,
each with a JSON value of ${valueBytes} bytes.
Both use their default settings, loopback and the same disk. On etcd, an allocation is one gRPC transaction that writes a key for the name, with the value, and one
for the address if neither exists.

- The ${concurrentCallers} callers are spread over the members, and are measured while they add the second half of the names. A single caller then adds ${singleCallCount} through each member.
- CPU time and disk writes are sums over the members and their callers.
- Each member is killed in turn. The takeover is the longest time until both others have allocated again.
- A stall is the gap between two ticks of a 10 ms timer. Its elapsed time includes waiting for synced writes, and for a CPU that the replicas share.
- In etcd's favor, its traffic is not encrypted, and its callers share a counter, so they never compete for an address. In Hedgerow's favor,
  its callers run inside the replicas.

Machine: ${describeMachine(home)}; ${conditions}.

${speedTable(hedgerowFigures, etcd)}

${baselineText(libp2pBaseline, tcpBaseline, etcd)}

A single caller shares its disk writes and messages with no other call. Its largest cost is encrypting, sending and validating the messages.
The next is one synced SQLite commit on each replica, which writes every changed page whole, while etcd appends one record to its log.

${growthTable(hedgerowFigures, etcd, names)}

${stallTable(stalls)}

The import stalls a program once, because Node compiles and runs a module's static imports without yielding. The module exports the synchronous
\`initCluster\`, so it cannot defer Yjs, zod or the store. Import it before the program serves requests. The agent and libp2p load later, in
separate turns of the event loop.`);
} finally {
  await cleanup.run();
}
if (values.write) section.write();
