// What an agent costs in a cluster of so many: real agents, which join on loopback and then have nothing to do. Run with
//   npm run bench -- --only cluster [--nodes 3,10,20,50 | --quick] [--idle 60] [--write]
import { tmpdir } from 'node:os';
import { parseArgs } from 'node:util';
import { createCleanup } from '../tests/support/cleanup.ts';
import { usageOf } from '../tests/support/processUsage.ts';
import { createHome } from '../tests/support/testNode.ts';
import { formatMedianAndMax, formTimedCluster, joinConcurrency, medianSeconds } from './agents.ts';
import { idleWrites, settle } from './idle.ts';
import { createSection, describeDateAndLoad, describeMachine, median } from './page.ts';

const { values } = parseArgs({
  options: {
    nodes: { type: 'string', default: '3,10,20,50' },
    idle: { type: 'string', default: '60' },
    quick: { type: 'boolean', default: false },
    write: { type: 'boolean', default: false },
  },
});

async function measure(count: number): Promise<string> {
  const cleanup = createCleanup();
  try {
    const startedMs = performance.now();
    const all = await formTimedCluster(cleanup, createHome(cleanup), count);
    const cells = [
      count,
      medianSeconds(all.map(({ afterMs }) => afterMs)),
      median(all.map(({ messages }) => messages)),
      medianSeconds(all.map(({ cpuMs }) => cpuMs)),
      ((performance.now() - startedMs) / 1000).toFixed(0),
      medianSeconds(all.map(({ agent }) => usageOf(agent.pid).cpuMs)),
    ];
    const pids = all.map(({ agent }) => agent.pid);
    await settle(Number(values.idle));
    cells.push((await idleWrites(pids, Number(values.idle))).toFixed(0));
    const statuses = await Promise.all(all.map(({ agent }) => agent.status()));
    const connected = statuses.map(({ peers }) => peers.filter((each) => each.connected).length);
    return `| ${[...cells, formatMedianAndMax(connected)].join(' | ')} |`;
  } finally {
    await cleanup.run();
  }
}

const section = createSection('Agents by cluster size');
section.print(`Real agents join on loopback, ${joinConcurrency} at a time, until each has a block. The idle figures are taken two minutes later. All figures are medians over the agents.
The time to the first address counts from the start of the agent's process. Bytes written include the network and the disk.

Machine: ${describeMachine(tmpdir())};
${describeDateAndLoad()}.

| agents | first address, s | messages sent until then | CPU until then, s | all have a block, s | CPU per agent until then, s | idle bytes written per second | connections |
| ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: |`);
const counts = values.quick ? '3,10' : values.nodes;
for (const count of counts.split(',')) section.print(await measure(Number(count)));
if (values.write) section.write();
