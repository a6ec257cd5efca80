// What a cluster has to remember of nodes that are gone, in the simulator: half of them are replaced each day. Run with
//   npm run bench -- --only churn [--nodes 100] [--days 30] [--own-replicas] [--write]
import { parseArgs } from 'node:util';
import { estateBytes } from '../packages/core/src/register/estateBytes.ts';
import type { SimNode } from '../packages/core/src/testing/index.ts';
import { countEntries, countPieces, Turnover } from './churn/turnover.ts';
import { createSection, logProgress, median } from './page.ts';

const { values } = parseArgs({
  options: {
    nodes: { type: 'string', default: '100' },
    days: { type: 'string', default: '30' },
    'own-replicas': { type: 'boolean', default: false },
    write: { type: 'boolean', default: false },
  },
});
const nodes = Number(values.nodes);
const days = Number(values.days);
const perDay = Math.round(nodes / 2);

const cluster = { areReplicasShared: !values['own-replicas'] };
const turnover = new Turnover({ nodes, perDay, cluster });
const { crowd } = turnover;

const formatMedianAndMax = (measure: (node: SimNode) => number): string => {
  const all = crowd.living.map(measure);
  return `${median(all)} / ${Math.max(...all)}`;
};
const allocatingShare = (): number => {
  const staying = crowd.living.filter(({ isLeaving }) => !isLeaving);
  const before = new Map(staying.map((node) => [node, node.containers.running.length]));
  for (const node of staying) node.containers.add();
  crowd.pass(5_000);
  const served = [...before].filter(
    ([node, countBefore]) => node.containers.running.length > countBefore,
  );
  return served.length / before.size;
};
const row = (cells: readonly unknown[]): string => `| ${cells.join(' | ')} |`;

/** Kinds of entry with a column of their own. */
const kinds = ['grant', 'reclaim', 'coalesce', 'proof'];
let last = { replaced: 0, size: 0, counts: countEntries(turnover.replica) };

/** The size of the set and the view, and the entries per replacement since the last row. */
function replicatedSetCells(): readonly unknown[] {
  const { replica, replaced } = turnover;
  const now = { replaced, size: replica.size, counts: countEntries(replica) };
  const perReplacement = (added: number): string =>
    replaced === 0 ? '' : (added / (replaced - last.replaced)).toFixed(1);
  const added = kinds.map((kind) => (now.counts.get(kind) ?? 0) - (last.counts.get(kind) ?? 0));
  const all = now.size - last.size;
  const others = all - added.reduce((sum, count) => sum + count);
  const { pieces, prefixes } = countPieces(replica);
  const cells = [
    replaced,
    pieces,
    prefixes,
    now.size,
    ...[all, ...added, others].map(perReplacement),
  ];
  last = now;
  return cells;
}

function nodeCells(): readonly unknown[] {
  return [
    formatMedianAndMax(({ disk }) => estateBytes(disk.register.estate).length),
    formatMedianAndMax(({ disk }) => Object.keys(disk.register.estate.out).length),
    formatMedianAndMax(({ disk }) => Object.keys(disk.register.estate.in).length),
    formatMedianAndMax(({ disk }) => disk.acceptors.size),
    formatMedianAndMax(({ state }) => state?.peers.size ?? 0),
    crowd.connections().at(-1),
    `${(100 * allocatingShare()).toFixed(0)} %`,
  ];
}

const section = createSection(`A cluster of ${nodes} whose nodes are replaced, simulated`);
section.print(`Each day, ${perDay} of ${nodes} nodes are replaced, one at a time. Every other one leaves; the rest die and are forgotten at once, with a
hold-down of one day. To save CPU time, a day is compressed into an hour of virtual time. In that time, heartbeats run every minute and anti-entropy every
5 minutes, and the reclaim delay is 10 minutes. All checkers are on.

A piece is a prefix with one record in the ownership view. "Prefixes" counts what remains if the adjacent pieces of each owner are merged.
The columns after "per replacement" divide those new entries by kind.

| day | replaced | pieces | prefixes | entries in the set | per replacement | grants | reclaims | coalesced | register proofs | others |
| ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: |`);
const nodeRows: string[] = [];
let maxPiecesPerPrefix = 0;
for (let day = 0; day <= days; day += 1) {
  if (day > 0) turnover.passDay();
  const { pieces, prefixes } = countPieces(turnover.replica);
  maxPiecesPerPrefix = Math.max(maxPiecesPerPrefix, pieces / prefixes);
  logProgress(`day ${day} of ${days}, ${(process.cpuUsage().user / 1e6).toFixed(0)} CPU seconds`);
  if (day % Math.ceil(days / 6) !== 0) continue;
  section.print(row([day, ...replicatedSetCells()]));
  nodeRows.push(row([day, ...nodeCells()]));
}
turnover.endHoldDowns();
const finalCounts = countPieces(turnover.replica);
section.print(`
At the end of a day there were at most ${maxPiecesPerPrefix.toFixed(2)} pieces per prefix. Once the last hold-down had ended, there were ${finalCounts.pieces} pieces for ${finalCounts.prefixes} prefixes.

A node also stores its own register, and those that it guards or has guarded. A register counts grants for each recipient until that member is gone, and
for each donor permanently. Two numbers are the median and the maximum over all nodes.

| day | own register, bytes | recipients | donors | registers of others | peers remembered | connections, maximum | allocating |
| ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: |
${nodeRows.join('\n')}`);
if (values.write) section.write();
