// The tables of the comparison with etcd.

import { table } from '../tables.ts';
import type { Stall } from './host.ts';
import { concurrentCallers, type Figures, type Speed } from './measure.ts';

const format = (value: number): string =>
  value.toLocaleString('en', { maximumSignificantDigits: 3 });
const verdict = (goal: string, isMet: boolean): string =>
  `${goal}: ${isMet ? 'met' : '**missed**'}`;

export function speedTable(ours: Figures, etcd: Figures): string {
  const row = (
    work: string,
    pick: (figures: Figures) => number,
    goal: string,
    isMet: (ours: number, etcd: number) => boolean,
  ) => {
    const [a, b] = [pick(ours), pick(etcd)];
    return [work, format(a), format(b), format(a / b), verdict(goal, isMet(a, b))];
  };
  return table(
    ['<work', 'Hedgerow', 'etcd', 'ratio', '<goal'],
    [
      row(
        `allocations a second, ${concurrentCallers} callers`,
        ({ large }) => large.concurrent.perSecond,
        "at least twice etcd's",
        (a, b) => a >= 2 * b,
      ),
      row(
        'one allocation alone, median ms',
        ({ large }) => large.alone.medianMs,
        "at most etcd's",
        (a, b) => a <= b,
      ),
      row(
        'takeover, ms',
        ({ takeoverMs }) => takeoverMs,
        'at most 10 s',
        (ms) => ms <= 10_000,
      ),
    ],
  );
}

export function baselineText(
  libp2pBaseline: Speed,
  tcpBaseline: Speed,
  { large: etcd }: Speed,
): string {
  const ratios = ({ large: { concurrent, alone } }: Speed): string =>
    `${format(concurrent.perSecond / etcd.concurrent.perSecond)} | ${format(alone.medianMs / etcd.alone.medianMs)}`;
  return `The floor is three Node processes that only exchange the name log's messages and store its rows. They have no table, election, retry or API.

| floor, as a ratio to etcd | allocations a second | one allocation alone |
| --- | ---: | ---: |
| over libp2p, encrypted and validated as in Hedgerow | ${ratios(libp2pBaseline)} |
| over plain TCP, neither encrypted nor validated | ${ratios(tcpBaseline)} |`;
}

export function growthTable(ours: Figures, etcd: Figures, names: number): string {
  const rows = [
    [`CPU ms, ${concurrentCallers} callers`, 'concurrent', 'cpuMs'],
    ['CPU ms, alone', 'alone', 'cpuMs'],
    [`kB written, ${concurrentCallers} callers`, 'concurrent', 'writtenKb'],
    ['kB written, alone', 'alone', 'writtenKb'],
  ] as const;
  const sizes = [names / 10, names].map(format);
  return table(
    [
      '<per allocation',
      ...sizes.map((size) => `etcd, ${size} names`),
      ...sizes.map((size) => `Hedgerow, ${size} names`),
      'growth',
      '<goal',
    ],
    rows.map(([label, load, unit]) => {
      const costs = [etcd.small, etcd.large, ours.small, ours.large].map(
        (each) => each[load][unit],
      );
      const growth = ours.large[load][unit] / ours.small[load][unit];
      return [label, ...costs.map(format), format(growth), verdict('at most 1.5', growth <= 1.5)];
    }),
  );
}

export function stallTable(stalls: ReadonlyMap<string, readonly Stall[]>): string {
  return table(
    ["<longest stall of a host program's event loop", 'CPU ms', 'elapsed ms', '<goal'],
    [...stalls].map(([phase, all]) => {
      const cpuMs = Math.max(...all.map((stall) => stall.cpuMs));
      const elapsedMs = Math.max(...all.map((stall) => stall.elapsedMs));
      return [phase, format(cpuMs), format(elapsedMs), verdict('at most 100 ms', elapsedMs <= 100)];
    }),
  );
}
