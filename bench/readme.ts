// The headline figures of the README, computed from the report's tables.
import { type SectionName, sections } from './benchmarks.ts';
import type { Report } from './report.ts';
import { parseTable, type Row, table } from './tables.ts';

/** Returns the README with the report's figures. Throws if the report lacks one. */
export function withFigures(readme: string, report: Report): string {
  const figures = /(?<=^<!-- figures: .*-->\n\n)[\s\S]*?(?=\n\n## )/m;
  if (!figures.test(readme)) throw new Error('The README has no "<!-- figures: ... -->".');
  return readme.replace(figures, () => `${ratioTable(report)}\n\n${idleSentence(report)}`);
}

/** Returns the cells of the first row whose label matches, by their headings. */
function findRow(report: Report, name: SectionName, label: RegExp): ReadonlyMap<string, string> {
  const [headings = [], ...rows] = parseTable(report.texts[name] ?? '');
  const row = rows.find(([first = '']) => label.test(first));
  if (row === undefined)
    throw new Error(`The report has no row like ${label} in "${sections[name].title}".`);
  return new Map(headings.map((heading, at) => [heading, row[at] ?? '']));
}

/** Is NaN if the cell has more than a number, such as a count of failures. */
function numberIn(cell: string | undefined): number {
  return Number(cell?.replaceAll(',', ''));
}

function ratioTable(report: Report): string {
  const compare = (work: string, name: SectionName, label: RegExp, ...peers: string[]): Row => {
    const row = findRow(report, name, label);
    const ratios = peers
      .filter((peer) => row.has(peer))
      .map((peer) => {
        // A benchmark that measures in pairs has its own ratio.
        const ratio = row.has('ratio')
          ? numberIn(row.get('ratio'))
          : numberIn(row.get('Hedgerow')) / numberIn(row.get(peer));
        if (Number.isNaN(ratio)) return `no ratio to ${peer} (calls failed)`;
        return `${ratio.toLocaleString('en', { maximumSignificantDigits: 2 })} × ${peer}`;
      });
    return [work, ratios.join(', ')];
  };
  return table(
    ['work', "Hedgerow's time (below 1 is faster)"],
    [
      compare('a CNI ADD', 'cni', /^ADD, 0 allocated/, 'host-local', 'whereabouts'),
      compare('100 ADDs at once', 'cni', /^100 ADDs at once/, 'host-local', 'whereabouts'),
      compare('a new range', 'waits', /^a new range/, 'etcd'),
      compare('a named address', 'ipam', /^one allocation/, 'etcd'),
      compare('`docker start`', 'start', /^`docker start`/, "Docker's own"),
      compare('bulk traffic, CPU', 'flannel', /^bulk$/, "flannel's design"),
    ],
  );
}

function idleSentence(report: Report): string {
  const [, [agents, megabytes] = []] = findRow(report, 'agents', /^idle memory/);
  const [, [, cpu] = []] = findRow(report, 'agents', /^idle CPU/);
  return `In a cluster of ${agents}, an idle one uses ${megabytes} MB and ${cpu} % of a core.`;
}
