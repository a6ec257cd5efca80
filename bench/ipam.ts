// Three replicas of `openIpam` beside an allocator on three etcd members.
import { parseArgs } from 'node:util';
import { createHome } from '../tests/support/testNode.ts';
import { findEtcd, startEtcd } from './ipam/etcd.ts';
import { createReplicas } from './ipam/hedgerow.ts';
import { measure } from './ipam/measure.ts';
import { valueBytes } from './ipam/subject.ts';
import { logProgress, runSection } from './section.ts';
import { formatCount, formatFigure, tableOfColumns } from './tables.ts';

const { values } = parseArgs({ options: { names: { type: 'string', default: '50000' } } });
const names = Number(values.names);
if (!Number.isInteger(names) || names < 2000 || names > 65_000)
  throw new Error(`--names must be a whole number from 2000 to 65000, not "${values.names}".`);

await runSection(async (cleanup) => {
  const { program } = await findEtcd();
  logProgress('starting etcd');
  const etcd = await measure(await startEtcd(cleanup, createHome(cleanup), program), names);
  await cleanup.run();
  logProgress('starting Hedgerow');
  const { add, longestStalls } = createReplicas(cleanup, createHome(cleanup));
  const columns = new Map([
    ['Hedgerow', await measure([await add(), await add(), await add()], names)],
    ['etcd', etcd],
  ]);
  const { importMs, laterMs } = await longestStalls();
  return `Three replicas of \`openIpam\`, or three etcd members with one transaction per name, store ${formatCount(names)} names with values of ${valueBytes} bytes.
Hedgerow's callers run inside the replicas. etcd's share a counter, so they never compete for an address.

${tableOfColumns('measure', columns)}

Importing the library blocked a program's event loop for up to ${formatFigure(importMs)} ms, and reopening and listing all names for up to ${formatFigure(laterMs)} ms.`;
});
