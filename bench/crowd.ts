// What large clusters cost, in the simulator: all join at once, one changes something, some are lost. Run with
//   npm run bench -- --only crowd [--nodes 10,50,100,300] [--links 1,50] [--troubles 300] [--write]
// A thousand nodes take a quarter of an hour and 10 GB, and are tried with the first length of links alone.
import { writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { PostJoinReport } from './crowd/afterwards.ts';
import { LargeCluster } from './crowd/crowd.ts';
import { type Line, plot } from './crowd/plot.ts';
import type { Traffic } from './crowd/tally.ts';
import { createSection, logProgress, median } from './page.ts';

const { values } = parseArgs({
  options: {
    nodes: { type: 'string', default: '10,50,100,300' },
    links: { type: 'string', default: '1,50' },
    troubles: { type: 'string', default: '300' },
    write: { type: 'boolean', default: false },
  },
});
const counts = values.nodes.split(',').map(Number);
const latenciesMs = values.links.split(',').map(Number);
/** Beyond this many nodes nothing more is done to a cluster once all have joined. */
const maxNodesWithFaults = Number(values.troubles);
/** Beyond this many nodes there is one length of links. */
const maxNodesForAllLatencies = 300;
const colours = ['#0072b2', '#d55e00', '#009e73'];

/** One cluster that formed. */
interface JoinResult {
  readonly count: number;
  readonly linkMs: number;
  readonly medianMs: number;
  readonly lastMs: number;
  readonly kilobytes: number;
  /** Per node, until all sets are equal. */
  readonly messages: number;
  readonly convergedMs: number;
}

const joinResults: JoinResult[] = [];
const messageKindRows: string[] = [];
const postJoinReport = new PostJoinReport();

/** Runs a crowd until every node is served, and on until all sets are equal. */
function converge(
  crowd: LargeCluster,
): JoinResult & { readonly served: number; readonly untilServed: Traffic } {
  const { linkMs, tally, cluster } = crowd;
  const count = cluster.nodes.length;
  const served = crowd.serveAll();
  const [medianMs, lastMs] = [median(served), served.at(-1) ?? Number.NaN];
  const untilServed = tally.all;
  const convergedMs = lastMs + (crowd.until(() => crowd.areEqual(), 10) ?? Number.NaN);
  const [messages, kilobytes] = [tally.all.messages / count, tally.all.bytes / count / 1000];
  const figures = { medianMs, lastMs, convergedMs, messages, kilobytes };
  return { count, linkMs, served: served.length, untilServed, ...figures };
}

function measureJoins(count: number, linkMs: number): void {
  logProgress(`${count} nodes, links of ${linkMs} ms`);
  const crowd = new LargeCluster(count, linkMs);
  const result = converge(crowd);
  const { served, medianMs, lastMs, untilServed, convergedMs, messages, kilobytes } = result;
  joinResults.push(result);
  const cells = [
    count,
    linkMs,
    served,
    medianMs.toFixed(0),
    lastMs.toFixed(0),
    untilServed.messages.toFixed(0),
    (untilServed.bytes / 1e6).toFixed(1),
    (convergedMs / 1000).toFixed(1),
    messages.toFixed(0),
    kilobytes.toFixed(0),
    ((kilobytes * count) / 1000).toFixed(1),
  ];
  section.print(`| ${cells.join(' | ')} |`);
  if (linkMs !== latenciesMs[0]) return;
  messageKindRows.push(messageKindRow(crowd));
  if (count <= maxNodesWithFaults) postJoinReport.add(crowd);
}

/** What one node sent until all knew everything, by what it was for. */
function messageKindRow({ tally, cluster }: LargeCluster): string {
  const sum = (matches: (kind: string) => boolean): string => {
    let messages = 0;
    for (const [kind, weight] of tally.kinds) if (matches(kind)) messages += weight.messages;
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
function draw(
  name: string,
  title: string,
  unit: string,
  pickValue: (each: JoinResult) => number,
): void {
  const lines: Line[] = latenciesMs.map((linkMs, at) => ({
    name: `links of ${linkMs} ms`,
    colour: colours[at % colours.length] as string,
    points: joinResults
      .filter((each) => each.linkMs === linkMs)
      .map((each) => [each.count, pickValue(each)] as const),
  }));
  const file = fileURLToPath(new URL(`images/${name}.svg`, import.meta.url));
  if (values.write) writeFileSync(file, plot(title, unit, lines));
  section.print(`![${title}](images/${name}.svg)\n`);
}

const section = createSection('Simultaneous joins, simulated');
section.print(`The real protocol code runs in virtual time. One node owns the pool. All others start at the same moment, know the addresses of up to four members,
and request a block. A connection takes six one-way trips; admission by token is not modelled. Messages and bytes (before encryption) are counted until
every node is served, and on until all replicated sets have converged. Gossip follows gossipsub with a mesh degree of three. Other peers receive
message ids once a second, which count as messages. A batch of updates is one message, and so is the reply to a request for ids.

| nodes | latency, ms | served | half served, ms | all served, ms | total messages until then | total MB until then | converged, s | messages per node | KB per node | total MB |
| ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: |`);
for (const linkMs of latenciesMs) {
  for (const count of counts)
    if (linkMs === latenciesMs[0] || count <= maxNodesForAllLatencies) measureJoins(count, linkMs);
}
section.print('');
draw('crowd-time', 'Time until every node has an address', 'ms', ({ lastMs }) => lastMs);
draw('crowd-bytes', 'Bytes sent per node until convergence', 'KB', ({ kilobytes }) => kilobytes);
section.print(`Mean messages sent per node until convergence, at a latency of ${latenciesMs[0]} ms, and entries in the replicated set per node:

| nodes | gossip | gossip ids | hello | anti-entropy | registers | requests and grants | entries |
| ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: |
${messageKindRows.join('\n')}

${postJoinReport.tables()}`);
if (values.write) section.write();
