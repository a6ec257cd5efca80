// A small plot as SVG: lines over the number of nodes, both axes by powers of ten.

/** One line. */
export interface Line {
  readonly name: string;
  readonly colour: string;
  readonly points: readonly (readonly [nodes: number, value: number])[];
}

const [left, right, top, bottom] = [64, 620, 34, 300];

/** The plot. `unit` stands behind the numbers of the upright axis. */
export function plot(title: string, unit: string, lines: readonly Line[]): string {
  const points = lines.flatMap((line) => line.points);
  const x = scale(
    points.map(([nodes]) => nodes),
    left,
    right,
  );
  const y = scale(
    points.map(([, value]) => value),
    bottom,
    top,
  );
  const xAxis = x.decades.map((nodes) => {
    const at = x.at(nodes);
    return grid(at, top, at, bottom) + text(at, bottom + 16, `${nodes}`, 'middle');
  });
  const yAxis = y.decades.map((value) => {
    const at = y.at(value);
    return grid(left, at, right, at) + text(left - 6, at + 4, `${value} ${unit}`, 'end');
  });
  const lineElements = lines.map(({ name, colour, points: all }, row) => {
    const coordinates = all.map(([nodes, value]) => `${x.at(nodes)},${y.at(value)}`);
    const dots = coordinates.map((coordinate) => {
      const [cx, cy] = coordinate.split(',');
      return `<circle cx="${cx}" cy="${cy}" r="3.5" fill="${colour}"/>`;
    });
    const height = bottom + 38 + row * 16;
    const key = `<circle cx="${left}" cy="${height - 4}" r="3.5" fill="${colour}"/>`;
    const line = `<polyline points="${coordinates.join(' ')}" fill="none" stroke="${colour}" stroke-width="1.5"/>`;
    return `${line}${dots.join('')}${key}${text(left + 10, height, name, 'start')}`;
  });
  const height = bottom + 34 + lines.length * 16;
  return `${[
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 660 ${height}" font-family="sans-serif" font-size="12">`,
    `<title>${title}</title>`,
    `<rect width="660" height="${height}" fill="#ffffff"/>`,
    text(left, 18, title, 'start'),
    ...xAxis,
    ...yAxis,
    ...lineElements,
    '</svg>',
  ].join('\n')}\n`;
}

/** Places on an axis from the power of ten below the smallest to the one above the largest. */
function scale(values: readonly number[], from: number, to: number) {
  const minPower = Math.floor(Math.log10(Math.min(...values)));
  const maxPower = Math.max(minPower + 1, Math.ceil(Math.log10(Math.max(...values))));
  const at = (value: number): number => {
    const share = (Math.log10(value) - minPower) / (maxPower - minPower);
    return Math.round((from + share * (to - from)) * 10) / 10;
  };
  const decades = Array.from(
    { length: maxPower - minPower + 1 },
    (_, each) => 10 ** (minPower + each),
  );
  return { at, decades };
}

function grid(x1: number, y1: number, x2: number, y2: number): string {
  return `<line x1="${x1}" y1="${y1}" x2="${x2}" y2="${y2}" stroke="#dddddd"/>`;
}

function text(x: number, y: number, content: string, anchor: 'start' | 'middle' | 'end'): string {
  return `<text x="${x}" y="${y}" text-anchor="${anchor}" fill="#222222">${content}</text>`;
}
