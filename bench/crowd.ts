// What large clusters cost, in the simulator: all join at once, one changes something, some are lost. Run with
//   npm run bench -- --only crowd [--nodes 10,50,100,300] [--links 1,50] [--troubles 300] [--write]
// A thousand nodes take a quarter of an hour and 10 GB, and are tried with the first length of links alone.
import { writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { performance } from 'node:perf_hooks';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { Afterwards } from './crowd/afterwards.ts';
import { Crowd } from './crowd/crowd.ts';
import { type Line, plot } from './crowd/plot.ts';
import { circumstances, createSection, machine, median, progress } from './page.ts';

const { values } = parseArgs({
  options: {
    nodes: { type: 'string', default: '10,50,100,300' },
    links: { type: 'string', default: '1,50' },
    troubles: { type: 'string', default: '300' },
    write: { type: 'boolean', default: false },
  },
});
const counts = values.nodes.split(',').map(Number);
const lengths = values.links.split(',').map(Number);
/** Beyond this many nodes nothing more is done to a cluster once all have joined. */
const mostInTrouble = Number(values.troubles);
/** Beyond this many nodes there is one length of links. */
const mostByLength = 300;
const colours = ['#0072b2', '#d55e00', '#009e73'];

/** One cluster that formed. */
interface Formed {
  readonly count: number;
  readonly linkMs: number;
  readonly medianMs: number;
  readonly lastMs: number;
  readonly kilobytes: number;
}

const formed: Formed[] = [];
const kinds: string[] = [];
const afterwards = new Afterwards();

function join(count: number, linkMs: number): void {
  progress(`${count} nodes, links of ${linkMs} ms`);
  const startedMs = performance.now();
  const crowd = new Crowd(count, linkMs);
  const served = crowd.serveAll();
  const [medianMs, lastMs] = [median(served), served.at(-1) ?? Number.NaN];
  const untilServed = { ...crowd.tally.all };
  const equalMs = crowd.until(() => crowd.areEqual(), 10) ?? Number.NaN;
  const { messages, bytes } = crowd.tally.all;
  formed.push({ count, linkMs, medianMs, lastMs, kilobytes: bytes / count / 1000 });
  const seconds = (performance.now() - startedMs) / 1000;
  const cells = [
    count,
    linkMs,
    served.length,
    medianMs.toFixed(0),
    lastMs.toFixed(0),
    untilServed.messages.toFixed(0),
    (untilServed.bytes / 1e6).toFixed(1),
    ((lastMs + equalMs) / 1000).toFixed(1),
    (messages / count).toFixed(0),
    (bytes / count / 1000).toFixed(0),
    (bytes / 1e6).toFixed(1),
    seconds.toFixed(0),
  ];
  section.print(`| ${cells.join(' | ')} |`);
  if (linkMs !== lengths[0]) return;
  kinds.push(kindsOf(crowd));
  if (count <= mostInTrouble) afterwards.add(crowd);
}

/** What one node sent until all knew everything, by what it was for. */
function kindsOf({ tally, cluster }: Crowd): string {
  const sum = (isIt: (kind: string) => boolean): string => {
    let messages = 0;
    for (const [kind, weight] of tally.kinds) if (isIt(kind)) messages += weight.messages;
    return (messages / cluster.nodes.length).toFixed(1);
  };
  const exchange = ['request', 'refusal', 'grant', 'ack', 'resend'];
  const cells = [
    cluster.nodes.length,
    sum((kind) => kind === 'gossip'),
    sum((kind) => kind === 'ids'),
    sum((kind) => kind === 'hello'),
    sum((kind) => kind.startsWith('sync')),
    sum((kind) => /^(ask|answer) /.test(kind)),
    sum((kind) => exchange.includes(kind)),
    ((cluster.nodes[0]?.replica?.size ?? 0) / cluster.nodes.length).toFixed(1),
  ];
  return `| ${cells.join(' | ')} |`;
}

/** Leaves a plot beside the page, one line for each length of links. */
function draw(name: string, title: string, unit: string, valueIn: (each: Formed) => number): void {
  const lines: Line[] = lengths.map((linkMs, at) => ({
    name: `links of ${linkMs} ms`,
    colour: colours[at % colours.length] as string,
    points: formed
      .filter((each) => each.linkMs === linkMs)
      .map((each) => [each.count, valueIn(each)] as const),
  }));
  const file = fileURLToPath(new URL(`../docs/images/${name}.svg`, import.meta.url));
  if (values.write) writeFileSync(file, plot(title, unit, lines));
  section.print(`![${title}](../images/${name}.svg)\n`);
}

const section = createSection('A crowd that joins at once, simulated');
section.print(`Nodes run as they are, in virtual time. One has all addresses; all others start at the same moment, know where up to four members
are, and want a block. Each message travels 1 ms or 50 ms, and it takes six travels to connect. How somebody is let in by a token is not in
it. Messages and bytes are counted until all are served, and on until all have the same set: the bytes that agents would send, before encryption. Gossip goes as gossipsub
carries it, over meshes of three; others are told ids once a second, and such ids count as messages.

Machine: ${machine(tmpdir())};
${circumstances()}.

| nodes | link, ms | served | half served after, ms | all served after, ms | messages of all until then | MB of all until then | all know all after, s | messages a node | KB a node | MB of all | seconds it took here |
| ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: |`);
for (const linkMs of lengths) {
  for (const count of counts)
    if (linkMs === lengths[0] || count <= mostByLength) join(count, linkMs);
}
section.print(`
The nearest ancestor, measured elsewhere, with links of 1 ms: 10 nodes 27 messages, 14 KB, 5 ms; 50 nodes 1,100 to 1,600 messages,
1.7 to 2.9 MB, 64 to 175 ms; 100 nodes 3,100 to 6,300 messages, 8 to 25 MB, 400 to 800 ms. It kept no registers with guardians.
`);
draw('crowd-time', 'Until all have an address', 'ms', ({ lastMs }) => lastMs);
draw(
  'crowd-bytes',
  'Sent by each node until all know everything',
  'KB',
  ({ kilobytes }) => kilobytes,
);
section.print(`What a node sent on average until all knew everything, with links of ${lengths[0]} ms, and entries in the set a node:

| nodes | gossip | ids of gossip | greetings | comparing sets | registers and guardians | asking for space | entries |
| ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: |
${kinds.join('\n')}

${afterwards.tables()}`);
if (values.write) section.write();
