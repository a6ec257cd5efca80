// What a cluster has to remember of nodes that left, in the simulator: half of them are replaced each day. Run with
//   npm run bench -- --only churn [--nodes 100] [--days 30] [--write]
import { tmpdir } from 'node:os';
import { parseArgs } from 'node:util';
import { estateBytes } from '../packages/core/src/register/estateBytes.ts';
import { allFaultEvents, type SimNode } from '../packages/core/src/testing/index.ts';
import { Crowd } from './crowd/crowd.ts';
import { circumstances, createSection, machine, median, progress } from './page.ts';

const { values } = parseArgs({
  options: {
    nodes: { type: 'string', default: '100' },
    days: { type: 'string', default: '30' },
    write: { type: 'boolean', default: false },
  },
});
const count = Number(values.nodes);
const days = Number(values.days);
const perDay = Math.round(count / 2);
const dayMs = 86_400_000;
/** Signs of life are most of what happens in a month. */
const pace = { heartbeatMs: 600_000, syncMs: 600_000, reclaimMs: 3 * 3_600_000 } as const;

const crowd = new Crowd(count, 1, { isOneByOne: true, pace });
const { cluster } = crowd;

/** The oldest but the first leaves, and is switched off once it has; then somebody new comes. */
function replaceOne(untilMs: number): void {
  const [first, oldest] = crowd.living as readonly [SimNode, SimNode];
  leave?.play(cluster, [cluster.nodes.indexOf(oldest)]);
  if (crowd.until(() => !oldest.isUp, 1_000) === undefined) throw new Error('one did not leave');
  // Its disk is scrapped: each has the whole set, and thousands of them are more than this machine holds.
  oldest.disk.updates.length = 0;
  cluster.addNode(first).start();
  crowd.pass(Math.max(0, untilMs - cluster.nowMs));
}

const leave = allFaultEvents.find(({ name }) => name === 'leave');
const entries = (): number => crowd.living[0]?.replica?.size ?? Number.NaN;
const both = (of: (node: SimNode) => number): string => {
  const all = crowd.living.map(of);
  return `${median(all)} / ${Math.max(...all)}`;
};
const serving = (): number => {
  const before = new Map(crowd.living.map((node) => [node, node.containers.running.length]));
  for (const node of crowd.living) node.containers.add();
  crowd.pass(5_000);
  const served = [...before].filter(([node, had]) => node.containers.running.length > had);
  return served.length / before.size;
};

const section = createSection(`A cluster of ${count} whose nodes are replaced, simulated`);
section.print(`Each day, ${perDay} of ${count} nodes leave one at a time, and as many join. Every member keeps all entries of the replicated set permanently. A node also stores its own
register, and those that it guards or has guarded. A register counts grants for each recipient until that member is gone, and for each donor permanently.
Heartbeats and anti-entropy run every 10 minutes, and the reclaim delay is 3 h. All checkers are on.

Machine: ${machine(tmpdir())};
${circumstances()}.

| day | replaced | entries in the set | new entries per replacement | own register, bytes | recipients | donors | registers of others | peers remembered | connections, maximum | allocating |
| ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: |`);
crowd.serveAll();
let last = entries();
let lastDay = 0;
const beganMs = cluster.nowMs;
for (let day = 0; day <= days; day += 1) {
  for (let number = 1; day > 0 && number <= perDay; number += 1)
    replaceOne(beganMs + dayMs * (day - 1 + number / perDay));
  progress(`day ${day} of ${days}`);
  if (day % Math.ceil(days / 6) !== 0) continue;
  const replaced = perDay * (day - lastDay);
  const each = replaced === 0 ? '' : ((entries() - last) / replaced).toFixed(1);
  [last, lastDay] = [entries(), day];
  const cells = [
    day,
    perDay * day,
    last,
    each,
    both(({ disk }) => estateBytes(disk.register.estate).length),
    both(({ disk }) => Object.keys(disk.register.estate.out).length),
    both(({ disk }) => Object.keys(disk.register.estate.in).length),
    both(({ disk }) => disk.acceptors.size),
    both(({ state }) => state?.peers.size ?? 0),
    crowd.connections().at(-1),
    `${(100 * serving()).toFixed(0)} %`,
  ];
  section.print(`| ${cells.join(' | ')} |`);
}
section.print(`
The run took ${(process.cpuUsage().user / 60e6).toFixed(0)} CPU minutes.`);
if (values.write) section.write();
