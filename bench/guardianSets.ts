// What six guardians cost beside four, in the simulator.
import { bury, Cluster, type SimNode, tellForget } from '../packages/core/src/testing/index.ts';
import { TrafficCounter } from './crowd/tally.ts';

const minute = 60_000;
const pool = { name: 'default', prefix: '10.0.0.0/16', blockLength: 26, subnet: 'pool' } as const;
const replacementCount = 20;

function row(size: number): string {
  let tally: TrafficCounter | undefined;
  const cluster = new Cluster(1, size, { pools: [pool], counts: (parcel) => tally?.add(parcel) });
  const advance = (ms: number): boolean => cluster.runUntil(cluster.nowMs + ms);
  const [first] = cluster.nodes as [SimNode];
  advance(30 * minute);
  tally = new TrafficCounter(first.state?.network ?? '');
  advance(60 * minute);
  const idle = [tally.all.messages, tally.all.bytes].map((each) => each / size / 60);
  tally.clear();
  first.take({ type: 'wanted', pool: pool.name });
  advance(1_000);
  const registerTraffic = [...tally.kinds].filter(([kind]) => /^(ask|answer) /.test(kind));
  const write = (['messages', 'bytes'] as const).map((key) =>
    registerTraffic.reduce((sum, [, traffic]) => sum + traffic[key], 0),
  );
  tally.isOn = false;
  const before = first.replica?.size ?? 0;
  for (let index = 1; index <= replacementCount; index += 1) {
    const victim = cluster.nodes[index] as SimNode;
    bury(victim, 'die');
    advance(10 * minute);
    tellForget(first, victim.member, true);
    advance(minute);
    cluster.addNode(first).start();
    advance(minute);
  }
  const entries = ((first.replica?.size ?? 0) - before) / replacementCount;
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

console.log(`From nine members on, a register has six guardians. Bytes are encoded and compressed, before encryption and
without the transport's keep-alives. Idle traffic is what one node sends per minute, over an hour. A write opens one block. The last column is the
number of entries for one member that dies, is forgotten and is replaced by a newcomer, averaged over ${replacementCount}.
`);
console.log(
  '| members | guardians | idle messages | idle bytes | messages per write | bytes per write | entries per replaced member |',
);
console.log('| ---: | ---: | ---: | ---: | ---: | ---: | ---: |');
for (const size of [8, 9]) console.log(row(size));
