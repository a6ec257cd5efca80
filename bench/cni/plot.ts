// A dot plot of times as SVG, on a logarithmic axis. It follows the reader's light or dark theme, and brings its own background.

import { formatCount } from './results.ts';

/** One allocator: a dot at `from`, a line on to `to`, and a text behind them. */
export interface Row {
  readonly name: string;
  /** Selects the color. */
  readonly series: number;
  readonly from: number;
  readonly to: number;
  readonly text: string;
}

/** Rows under a heading. */
export interface Group {
  readonly title: string;
  readonly rows: readonly Row[];
}

const [width, left, right, top, rowHeight] = [760, 170, 580, 44, 20];
const style = `
  svg { --page: #fff; --text: #1f2328; --grid: #d8dee4; --0: #1a7f37; --1: #6e7781; --2: #0969da; --3: #bc4c00 }
  @media (prefers-color-scheme: dark) {
    svg { --page: #0d1117; --text: #e6edf3; --grid: #30363d; --0: #3fb950; --1: #9198a1; --2: #58a6ff; --3: #f0883e }
  }
  rect { fill: var(--page) }
  line { stroke: var(--grid) }
  text { fill: var(--text); stroke: var(--page); stroke-width: 4; paint-order: stroke }
`;

/** The plot. A row without a time shows only its text. */
export function plot(title: string, groups: readonly Group[]): string {
  const times = groups.flatMap(({ rows }) => rows.flatMap(({ from, to }) => [from, to]));
  const powers = times.filter(Number.isFinite).map(Math.log10);
  const minPower = Math.floor(Math.min(...powers));
  const maxPower = Math.max(minPower + 1, Math.ceil(Math.max(...powers)));
  const x = (ms: number): number =>
    Math.round(left + ((Math.log10(ms) - minPower) / (maxPower - minPower)) * (right - left));
  let y = top - 10;
  const groupElements = groups.flatMap((group) => {
    y += rowHeight + 6;
    const heading = text(12, y, group.title, 'font-weight="bold"');
    const rows = group.rows.map((row) => {
      y += rowHeight;
      return text(24, y, row.name) + draw(row, x, y);
    });
    return [heading, ...rows];
  });
  const axis = Array.from({ length: maxPower - minPower + 1 }, (_, at) => {
    const ms = 10 ** (minPower + at);
    const label = ms < 1000 ? `${formatCount(ms)} ms` : `${formatCount(ms / 1000)} s`;
    const line = `<line x1="${x(ms)}" y1="${top}" x2="${x(ms)}" y2="${y + 12}"/>`;
    return line + text(x(ms), y + 28, label, 'text-anchor="middle"');
  });
  return `${[
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${y + 40}" font-family="sans-serif" font-size="13">`,
    `<title>${title}</title>`,
    `<style>${style}</style>`,
    `<rect width="${width}" height="${y + 40}"/>`,
    text(12, 24, title, 'font-size="14"'),
    ...axis,
    ...groupElements,
    '</svg>',
  ].join('\n')}\n`;
}

function draw(row: Row, x: (ms: number) => number, y: number): string {
  if (Number.isNaN(row.from)) return text(left, y, row.text);
  const [color, from, to] = [`var(--${row.series})`, x(row.from), x(row.to)];
  const line = `<path d="M${from} ${y - 4}H${to}m0 -4v8" style="fill:none;stroke:${color};stroke-width:2"/>`;
  const dot = `<circle cx="${from}" cy="${y - 4}" r="4.5" style="fill:${color}"/>`;
  return line + dot + text(to + 10, y, row.text);
}

function text(x: number, y: number, content: string, attributes = ''): string {
  return `<text ${`x="${x}" y="${y}" ${attributes}`.trim()}>${content}</text>`;
}
