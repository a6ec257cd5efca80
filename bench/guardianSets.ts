// What six guardians cost beside four, in the simulator. Run with
//   npm run bench -- --only sets [--write]
import { bury, Cluster, type SimNode, tellForget } from '../packages/core/src/testing/index.ts';
import { Tally } from './crowd/tally.ts';
import { createSection } from './page.ts';

const minute = 60_000;
const pool = { name: 'default', prefix: '10.0.0.0/16', blockLength: 26, subnet: 'pool' } as const;
const replaced = 20;

function row(size: number): string {
  let tally: Tally | undefined;
  const cluster = new Cluster(1, size, { pools: [pool], counts: (parcel) => tally?.add(parcel) });
  const pass = (ms: number): boolean => cluster.runUntil(cluster.nowMs + ms);
  const [first] = cluster.nodes as [SimNode];
  pass(30 * minute);
  tally = new Tally(first.state?.network ?? '');
  pass(60 * minute);
  const idle = [tally.all.messages, tally.all.bytes].map((each) => each / size / 60);
  tally.clear();
  first.take({ type: 'wanted', pool: pool.name });
  pass(1_000);
  const rounds = [...tally.kinds].filter(([kind]) => /^(ask|answer) /.test(kind));
  const write = (['messages', 'bytes'] as const).map((key) =>
    rounds.reduce((sum, [, weight]) => sum + weight[key], 0),
  );
  tally.isOn = false;
  const before = first.replica?.size ?? 0;
  for (let index = 1; index <= replaced; index += 1) {
    const victim = cluster.nodes[index] as SimNode;
    bury(victim, 'die');
    pass(10 * minute);
    tellForget(first, victim.member, true);
    pass(minute);
    cluster.addNode(first).start();
    pass(minute);
  }
  const entries = ((first.replica?.size ?? 0) - before) / replaced;
  const guardians = first.disk.register.estate.guardians.members.length;
  const cells = [
    size,
    guardians,
    idle[0]?.toFixed(1),
    idle[1]?.toFixed(0),
    ...write,
    entries.toFixed(1),
  ];
  return `| ${cells.join(' | ')} |`;
}

const section = createSection('Four or six guardians, simulated');
section.print(`From nine members on, a register has six guardians (\`npm run bench -- --only sets\`). Bytes are encoded and compressed, before encryption and
without the transport's keep-alives. Idle traffic is what one node sends per minute, over an hour. A write opens one block. The last column is the
number of entries for one member that dies, is forgotten and is replaced by a newcomer, averaged over ${replaced}.
`);
section.print(
  '| members | guardians | idle messages | idle bytes | messages per write | bytes per write | entries per replaced member |',
);
section.print('| ---: | ---: | ---: | ---: | ---: | ---: | ---: |');
for (const size of [8, 9]) section.print(row(size));
if (process.argv.includes('--write')) section.write();
