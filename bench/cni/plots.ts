// The two plots of the section.

import { type Group, plot, type Row } from './plot.ts';
import { type Bursts, count, figure, percentile, type Results } from './results.ts';

/** SVG documents by their file name in bench/images. */
export function plotsOf({ extent, latencies, bursts }: Results): Readonly<Record<string, string>> {
  const names = [...new Set(latencies.map(({ allocator }) => allocator))];
  const row = (name: string, ms: readonly number[], percent: number, text: string): Row => {
    const [from, to] = [percentile(ms, 50), percentile(ms, percent)];
    return { name, series: names.indexOf(name), from, to, text };
  };
  const single = extent.allocated.map(
    (allocated): Group => ({
      title: `${count(allocated)} allocated`,
      rows: latencies
        .filter((each) => each.allocated === allocated)
        .map(({ allocator, add }) =>
          row(allocator, add, 99, `p50 ${figure(percentile(add, 50))} ms`),
        ),
    }),
  );
  const together = extent.bursts.map(
    (size): Group => ({
      title: `${count(size)} at once`,
      rows: bursts
        .filter((each) => each.size === size && names.includes(each.allocator))
        .map((each) =>
          row(each.allocator, each.rounds.flat(), 99, successes(each, extent.burstLimitMs)),
        ),
    }),
  );
  return {
    'cni-add.svg': plot('One ADD: p50 (dot) to p99', single),
    'cni-burst.svg': plot('ADDs at once: p50 (dot) to p99 of those that succeed', together),
  };
}

function successes({ rounds, size, unfinished }: Bursts, limitMs: number): string {
  const [good, all] = [rounds.flat().length, rounds.length * size];
  const share = good === all ? 'all' : `${Math.floor((100 * good) / all)} %`;
  return `${share} succeed${unfinished > 0 ? ` within ${limitMs / 1000} s` : ''}`;
}
