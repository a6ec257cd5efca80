// Paired measurements, which stay comparable while the machine's load changes.
import { median } from './section.ts';
import { formatFigure } from './tables.ts';

/** One figure of Hedgerow, and one of its peer that was taken just before or after. */
interface Pair {
  readonly ours: number;
  readonly peer: number;
}

/** Measures both subjects in turn. The order alternates, so that a changing load favours neither. */
export async function measurePairs<Subject>(
  runs: number,
  [ours, peer]: readonly [Subject, Subject],
  measure: (subject: Subject, run: number) => Promise<number>,
): Promise<readonly Pair[]> {
  const pairs: Pair[] = [];
  for (let run = 0; run < runs; run++) {
    if (run % 2 === 0)
      pairs.push({ ours: await measure(ours, run), peer: await measure(peer, run) });
    else pairs.push({ peer: await measure(peer, run), ours: await measure(ours, run) });
  }
  return pairs;
}

/** Returns three cells: the median of each side, and that of the ratios within a pair. */
export function formatPairs(pairs: readonly Pair[]): readonly string[] {
  return [
    formatFigure(median(pairs.map(({ ours }) => ours))),
    formatFigure(median(pairs.map(({ peer }) => peer))),
    median(pairs.map(({ ours, peer }) => ours / peer)).toFixed(2),
  ];
}
