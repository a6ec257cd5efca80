// What a cluster of thousands costs, in the simulator: nodes join one after the other, and then some are lost. Run with
//   npm run bench -- --only thousands [--nodes 1000,5000] [--write]

import { tmpdir } from 'node:os';
import { parseArgs } from 'node:util';
import { Afterwards } from './crowd/afterwards.ts';
import { Crowd } from './crowd/crowd.ts';
import { circumstances, createSection, machine, median, progress } from './page.ts';

const { values } = parseArgs({
  options: {
    nodes: { type: 'string', default: '1000' },
    write: { type: 'boolean', default: false },
  },
});
const counts = values.nodes.split(',').map(Number);
const linkMs = 1;
const afterwards = new Afterwards();

const section = createSection('Thousands of nodes, simulated');
section.print(`A node joins every 1.7 s and requests a block at once. The latency is ${linkMs} ms. Simultaneous joins would give each node a different replicated set for a while, and 5,000 such sets
do not fit in memory. So at most two changes spread at a time, and others wait 15 ms for each. All checkers are on; those that compare whole sets take samples.

Machine: ${machine(tmpdir())};
${circumstances()}.

| nodes | nodes with a block | first address, median ms | maximum ms | entries per node | simulator memory, MB | simulator CPU, min |
| ---: | ---: | ---: | ---: | ---: | ---: | ---: |`);
for (const count of counts) {
  progress(`${count} nodes join`);
  const started = process.cpuUsage();
  const crowd = new Crowd(count, linkMs, { isOneByOne: true });
  const served = crowd.serveAll().length;
  const waited = [...crowd.cameMs]
    .map(([node, cameMs]) => (crowd.servedMs.get(node) ?? Number.NaN) - cameMs)
    .sort((one, other) => one - other);
  const cells = [
    count,
    served,
    median(waited).toFixed(0),
    (waited.at(-1) ?? Number.NaN).toFixed(0),
    ((crowd.living[0]?.replica?.size ?? Number.NaN) / count).toFixed(1),
    (process.memoryUsage().rss / 1e6).toFixed(0),
    (process.cpuUsage(started).user / 60e6).toFixed(1),
  ];
  section.print(`| ${cells.join(' | ')} |`);
  afterwards.add(crowd);
}
section.print(`
${afterwards.tables()}

The run took ${(process.cpuUsage().user / 60e6).toFixed(0)} CPU minutes and at most ${(process.resourceUsage().maxRSS / 1e6).toFixed(1)} GB of memory.`);
if (values.write) section.write();
