// The two plots of the section.

import { type Group, plot, type Row } from './plot.ts';
import { type Bursts, formatCount, formatFigure, percentile, type Results } from './results.ts';

/** SVG documents by their file name in bench/images. */
export function renderPlots({
  extent,
  latencies,
  bursts,
}: Results): Readonly<Record<string, string>> {
  const names = [...new Set(latencies.map(({ allocator }) => allocator))];
  const row = (name: string, ms: readonly number[], percent: number, text: string): Row => {
    const [from, to] = [percentile(ms, 50), percentile(ms, percent)];
    return { name, series: names.indexOf(name), from, to, text };
  };
  const singleCallGroups = extent.allocated.map(
    (allocated): Group => ({
      title: `${formatCount(allocated)} allocated`,
      rows: latencies
        .filter((each) => each.allocated === allocated)
        .map(({ allocator, add }) =>
          row(allocator, add, 99, `p50 ${formatFigure(percentile(add, 50))} ms`),
        ),
    }),
  );
  const burstGroups = extent.bursts.map(
    (size): Group => ({
      title: `${formatCount(size)} at once`,
      rows: bursts
        .filter((each) => each.size === size && names.includes(each.allocator))
        .map((each) =>
          row(
            each.allocator,
            each.rounds.flat(),
            99,
            describeSuccessRate(each, extent.burstLimitMs),
          ),
        ),
    }),
  );
  return {
    'cni-add.svg': plot('One ADD: p50 (dot) to p99', singleCallGroups),
    'cni-burst.svg': plot('ADDs at once: p50 (dot) to p99 of those that succeed', burstGroups),
  };
}

function describeSuccessRate({ rounds, size, unfinished }: Bursts, limitMs: number): string {
  const [successCount, all] = [rounds.flat().length, rounds.length * size];
  const share = successCount === all ? 'all' : `${Math.floor((100 * successCount) / all)} %`;
  return `${share} succeed${unfinished > 0 ? ` within ${limitMs / 1000} s` : ''}`;
}
