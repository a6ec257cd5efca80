// The text and the table of the section.

import { median } from '../section.ts';
import { formatCount, formatFigure, type Row, table } from '../tables.ts';
import { clusterSize } from './cluster.ts';
import type { Bursts, Latency, Results } from './results.ts';

export function report(results: Results): string {
  const { extent, versions, latencies, bursts, newBlocks, outages } = results;
  const names = [...new Set(latencies.map(({ allocator }) => allocator))];
  const row = <T extends Latency | Bursts>(
    label: string,
    all: readonly T[],
    format: (result: T) => string,
  ): Row => [
    label,
    ...names.flatMap((name) => all.filter(({ allocator }) => allocator === name).map(format)),
  ];
  const latenciesAt = (count: number) => latencies.filter(({ allocated }) => allocated === count);
  const rows = [
    ...extent.allocated.map((count) =>
      row(`ADD, ${formatCount(count)} allocated`, latenciesAt(count), ({ add, failed }) =>
        withFailures(median(add), failed, 'failed'),
      ),
    ),
    row('DEL, 0 allocated', latenciesAt(0), ({ del }) => formatFigure(median(del))),
    ...extent.bursts.map((count) =>
      row(
        `${formatCount(count)} ADDs at once`,
        bursts.filter(({ size }) => size === count),
        formatBursts,
      ),
    ),
  ];
  const whereabouts = names.includes('whereabouts')
    ? ' whereabouts has its default settings, and an API server that shares the CPUs but has no other client.'
    : '';
  const waits = newBlocks.map(
    ({ nodes, ms }) => `${formatFigure(median(ms))} ms in a cluster of ${nodes}`,
  );
  return `A call is timed from \`fork\` to exit, in a /16, with files in memory. Hedgerow serves it from an open block, without an agent or a cooldown.
A burst counts from when all its processes have started until the last success, for at most ${extent.burstLimitMs / 1000} s. It meets a new node in a cluster of ${clusterSize(extent)}, whose agent must open blocks meanwhile.
host-local does less: its addresses are unique only on one host.${whereabouts}
Versions: ${versions.join('; ')}.

${table(['ms', ...names], rows)}

An ADD that must wait for a new block takes ${waits.join(', and ')}.
${outages.join('\n')}`;
}

/** The median over the rounds of the slowest success, and the share of ADDs that failed or did not finish. */
export function formatBursts({ rounds, size }: Bursts): string {
  const slowestMs = median(rounds.filter((ms) => ms.length > 0).map((ms) => Math.max(...ms)));
  const calls = rounds.length * size;
  return withFailures(slowestMs, calls - rounds.flat().length, `of ${formatCount(calls)} unserved`);
}

function withFailures(ms: number, failures: number, note: string): string {
  return formatFigure(ms) + (failures > 0 ? ` (${formatCount(failures)} ${note})` : '');
}
