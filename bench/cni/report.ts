// The text and tables of the section.

import { table } from '../tables.ts';
import { subnet } from './caller.ts';
import { clusterSize } from './cluster.ts';
import {
  formatCount,
  formatFigure,
  noWaitLabel,
  percentile,
  type Results,
  thisBuildLabel,
} from './results.ts';

/** With fewer samples, the 99th percentile is the maximum. */
const minSamplesForP99 = 100;

/** The section without its title. */
export function report(results: Results): string {
  const { command, machine, versions, release } = results;
  const head = `\`${command}\` measured this section in one run.
Times are milliseconds. "${release}" is that release, and "Hedgerow" the measured build.

Machine: ${machine}.
Peers: ${versions.join('; ')}.`;
  const parts = [
    singleCallsSection,
    pairedCallsSection,
    burstsSection,
    newBlocksSection,
    outagesSection,
    setupSection,
  ];
  return [head, ...parts.map((part) => part(results))].join('\n\n');
}

function singleCallsSection({ extent, latencies }: Results): string {
  const rows = latencies.map(({ allocator, allocated, add, del, failed }) => {
    const hedgerowLatency = latencies.find(
      (each) => each.allocator === thisBuildLabel && each.allocated === allocated,
    );
    return [
      formatCount(allocated),
      allocator,
      ...percentiles(add),
      ...percentiles(del),
      formatFigure(percentile(add, 50) / percentile(hedgerowLatency?.add ?? [], 50)),
      formatCount(add.length) + (failed > 0 ? ` (failed calls: ${failed})` : ''),
    ];
  });
  const times = ['ADD p50', 'ADD p99', 'DEL p50', 'DEL p99'];
  const [samples, seconds] = [extent.callsPerTurn, extent.turnLimitMs / 1000].map((each) =>
    formatCount(each * extent.turns),
  );
  return `### Single calls

A call is timed from \`fork\` until the process is reaped. Each ADD is followed by its DEL. The allocators take turns, and each stops after ${samples} samples
or about ${seconds} s. An asterisk marks the maximum of fewer than ${minSamplesForP99} samples.

![The time of one ADD, by allocator and number of addresses allocated](images/cni-add.svg)

${table(['allocated', '<allocator', ...times, `ADD p50 ÷ ${thisBuildLabel}'s`, 'samples'], rows)}`;
}

function pairedCallsSection({ extent, latencies, release, executableKb }: Results): string {
  const rows = extent.allocated.map((allocated) => {
    const [now, before] = [thisBuildLabel, release].map((name) =>
      latencies.find((each) => each.allocator === name && each.allocated === allocated),
    );
    const cells = (['add', 'del'] as const).map((verb) => {
      const ratios = now?.[verb].map((ms, at) => ms / (before?.[verb][at] ?? Number.NaN)) ?? [];
      // The ranks that bound the median with 95 % confidence, in percent.
      const margin = Math.min(49, 98 / Math.sqrt(ratios.length));
      const [low, middle, high] = [-margin, 0, margin].map((by) => percentile(ratios, 50 + by));
      return `${middle?.toFixed(3)} (${low?.toFixed(3)} to ${high?.toFixed(3)})`;
    });
    return [formatCount(allocated), ...cells];
  });
  return `The two Hedgerow plugins run in pairs, in alternating order. These are the medians of the ratios within a pair, this build to the release,
with 95 % confidence intervals. This build's executable has ${formatCount(executableKb)} kB.

${table(['allocated', 'ADD', 'DEL'], rows)}`;
}

function burstsSection({ extent, bursts: all }: Results): string {
  const p99 = (name: string, size: number): number =>
    percentile(
      all.find((each) => each.allocator === name && each.size === size)?.rounds.flat() ?? [],
      99,
    );
  const rows = all
    .toSorted((a, b) => a.size - b.size)
    .map(({ allocator, size, rounds, failed, unfinished, duplicates }) => [
      formatCount(size),
      allocator,
      ...[rounds.length, failed, unfinished, duplicates].map(formatCount),
      ...[50, 99, 100].map((percent) => formatFigure(percentile(rounds.flat(), percent))),
      formatFigure(p99(allocator, size) / p99('host-local', size)),
    ]);
  const counts = ['rounds', 'failed', 'unfinished', 'duplicates'];
  return `### Bursts

All processes start first, and then their input ends at the same moment. Times count from that moment, and cover the ADDs that succeeded in all rounds.
Each round has an empty network. For Hedgerow that is a node that has just joined and has never allocated, so its agent must open blocks during the burst.
"${noWaitLabel}" is the floor: enough blocks are open beforehand, as with a higher \`low-free\`, and no agent runs.
No further round begins after ${extent.repeatLimitMs / 1000} s. Calls that still run after ${extent.burstLimitMs / 1000} s are killed, and count as unfinished.

![The time of ADDs in a burst, by allocator](images/cni-burst.svg)

${table(['ADDs at once', '<allocator', ...counts, 'p50', 'p99', 'slowest', "p99 ÷ host-local's"], rows)}`;
}

function newBlocksSection({ extent, newBlocks: all }: Results): string {
  const rows = all
    .toSorted((a, b) => a.nodes - b.nodes)
    .map(({ allocator, nodes, ms }) => [
      formatCount(nodes),
      allocator,
      ...[50, 100].map((percent) => formatFigure(percentile(ms, percent))),
    ]);
  return `### Time to a new block

An agent opens blocks ahead of demand, so an ADD seldom waits for one. Here each of ${extent.newBlocks} ADDs must wait, because its network excludes all open blocks.
The agent opens a block of its reserve, which in a cluster takes a write to a quorum of its guardians. The peers have no such step.

${table(['nodes', '<allocator', 'ADD p50', 'slowest'], rows)}`;
}

function outagesSection({ outages: all }: Results): string {
  const rows = all.map(({ allocator, down, add, del }) => [allocator, down, add, del]);
  return `### With the daemon down

One container starts, and the daemon is killed. Containers then start one at a time until an ADD fails, and the first container stops. Hedgerow allocates from
the blocks that are open; [\`--offline-blocks\`](../docs/how-to/edge-sites.md) keeps more of them open. host-local has no daemon.

${table(['<allocator', '<killed', '<ADD', '<DEL'], rows)}`;
}

function setupSection({ extent, latencies }: Results): string {
  const whereabouts = `
- **whereabouts** has its default settings, and logs only errors. Its experimental node slices are off. Each call takes a cluster-wide lease, for which
  other calls retry every 0.5 s or more, and then reads and patches one object that lists all allocations. It gives up on an ADD after 2 minutes, and on a DEL after 1.
  Several things favor it: the API server and a single etcd run on loopback with no other client, etcd's files are in memory, the administrator's
  credentials exempt it from the server's rate limits, and the allocated addresses have short container ids and no overlap reservations.
  Against it, the API server shares the CPUs with the plugins.`;
  const hasWhereabouts = latencies.some(({ allocator }) => allocator === 'whereabouts');
  return `### Set-up

Every allocator has the pool ${subnet}. The executables and the plugins' files are on one file system. Allocated addresses are written directly into each store.

- **Hedgerow** runs single calls without an agent, on open blocks and with no cooldown, which the peers lack too. The other tables use ${clusterSize(extent)} real agents of
  the same build on loopback, with default settings and their databases on disk. The agents have no more CPU weight than one plugin process.
- **host-local** has one range. It does less than the others: its addresses are unique only on one host.${hasWhereabouts ? whereabouts : ''}`;
}

function percentiles(ms: readonly number[]): readonly string[] {
  if (ms.length === 0) return ['–', '–'];
  return [
    formatFigure(percentile(ms, 50)),
    formatFigure(percentile(ms, 99)) + (ms.length < minSamplesForP99 ? '\\*' : ''),
  ];
}
