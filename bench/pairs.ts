// Paired measurements, which stay comparable while the machine's load changes.
import { median } from './page.ts';

/** One figure of Hedgerow, and one of its peer that was taken just before or after. */
export interface Pair<Figure = number> {
  readonly ours: Figure;
  readonly peer: Figure;
}

/** Measures both subjects in turn. The order alternates, so that a changing load favours neither. */
export async function measurePairs<Subject, Figure>(
  runs: number,
  [ours, peer]: readonly [Subject, Subject],
  measure: (subject: Subject, run: number) => Promise<Figure>,
): Promise<readonly Pair<Figure>[]> {
  const pairs: Pair<Figure>[] = [];
  for (let run = 0; run < runs; run++) {
    if (run % 2 === 0)
      pairs.push({ ours: await measure(ours, run), peer: await measure(peer, run) });
    else pairs.push({ peer: await measure(peer, run), ours: await measure(ours, run) });
  }
  return pairs;
}

/** Returns the median, the lowest and the highest of each side's figures, and of the ratios within a pair. */
export function spreadsOf(
  pairs: readonly Pair[],
): Record<keyof Pair | 'ratio', readonly [string, string, string]> {
  const spread = (digits: number, figureOf: (pair: Pair) => number): [string, string, string] => {
    const all = pairs.map(figureOf);
    return [
      median(all).toFixed(digits),
      Math.min(...all).toFixed(digits),
      Math.max(...all).toFixed(digits),
    ];
  };
  return {
    ours: spread(0, ({ ours }) => ours),
    peer: spread(0, ({ peer }) => peer),
    ratio: spread(2, ({ ours, peer }) => ours / peer),
  };
}
