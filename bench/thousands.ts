// What a cluster of thousands costs, in the simulator: nodes join one after the other, and then some are lost. Run with
//   npm run bench -- --only thousands [--nodes 1000,5000] [--write]

import { tmpdir } from 'node:os';
import { parseArgs } from 'node:util';
import { PostJoinReport } from './crowd/afterwards.ts';
import { LargeCluster } from './crowd/crowd.ts';
import {
  createSection,
  describeDateAndLoad,
  describeMachine,
  logProgress,
  median,
} from './page.ts';

const { values } = parseArgs({
  options: {
    nodes: { type: 'string', default: '1000' },
    write: { type: 'boolean', default: false },
  },
});
const counts = values.nodes.split(',').map(Number);
const linkMs = 1;
const postJoinReport = new PostJoinReport();

const section = createSection('Thousands of nodes, simulated');
section.print(`A node joins every 1.7 s and requests a block at once. The latency is ${linkMs} ms. Simultaneous joins would give each node a different replicated set for a while, and 5,000 such sets
do not fit in memory. So at most two changes spread at a time, and others wait 15 ms for each. All checkers are on; those that compare whole sets take samples.

Machine: ${describeMachine(tmpdir())};
${describeDateAndLoad()}.

| nodes | nodes with a block | first address, median ms | maximum ms | entries per node | simulator memory, MB | simulator CPU, min |
| ---: | ---: | ---: | ---: | ---: | ---: | ---: |`);
for (const count of counts) {
  logProgress(`${count} nodes join`);
  const cpuAtStart = process.cpuUsage();
  const crowd = new LargeCluster(count, linkMs, { isOneByOne: true });
  const served = crowd.serveAll().length;
  const waitsMs = [...crowd.cameMs]
    .map(([node, joinedAtMs]) => (crowd.servedMs.get(node) ?? Number.NaN) - joinedAtMs)
    .sort((one, other) => one - other);
  const cells = [
    count,
    served,
    median(waitsMs).toFixed(0),
    (waitsMs.at(-1) ?? Number.NaN).toFixed(0),
    ((crowd.living[0]?.replica?.size ?? Number.NaN) / count).toFixed(1),
    (process.memoryUsage().rss / 1e6).toFixed(0),
    (process.cpuUsage(cpuAtStart).user / 60e6).toFixed(1),
  ];
  section.print(`| ${cells.join(' | ')} |`);
  postJoinReport.add(crowd);
}
section.print(`
${postJoinReport.tables()}

The run took ${(process.cpuUsage().user / 60e6).toFixed(0)} CPU minutes and at most ${(process.resourceUsage().maxRSS / 1e6).toFixed(1)} GB of memory.`);
if (values.write) section.write();
