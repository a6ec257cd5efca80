// The three figures that the README repeats from the benchmark report.
import { findCell, parseRows, type Row } from './tables.ts';

/** The title of the section that bench/cni.ts writes. */
export const cniTitle = 'The CNI plugin beside its peers';

/** The README with the figures of this page. Throws if the page lacks one. */
export function withFigures(readme: string, page: string): string {
  const list = /(?<=^<!-- figures: .*-->\n\n)(?:- .*\n(?: {2}.*\n)*)+/m;
  if (!list.test(readme)) throw new Error('The README has no list after "<!-- figures: ... -->".');
  return readme.replace(list, () => `${pluginFigures(parseRows(page))}${memoryFigure(page)}`);
}

/** None while the section is not measured. */
function pluginFigures(rows: readonly Row[]): string {
  if (!rows.some((row) => 'ADD p50' in row)) return '';
  const cell = (column: string, wanted: Row): string => findCell(rows, column, wanted);
  const add = (allocator: string): string => cell('ADD p50', { allocator, allocated: '0' });
  const peers = ['host-local', 'whereabouts']
    .filter((allocator) => rows.some((row) => 'allocated' in row && row['allocator'] === allocator))
    .map((allocator) => `${allocator}: ${add(allocator)} ms`);
  // The last row is that of the largest burst.
  const size = cell('ADDs at once', { allocator: 'Hedgerow' });
  const burst = (column: string): number =>
    Number(cell(column, { allocator: 'Hedgerow', 'ADDs at once': size }).replaceAll(',', ''));
  const failedCount = burst('failed') + burst('unfinished');
  const failures =
    failedCount === 0 ? 'none fails' : `${failedCount} fail in ${burst('rounds')} rounds`;
  return `- One allocation (a CNI ADD) on a node without containers takes ${add('Hedgerow')} ms (${peers.join(', ')}).
- ${size} ADDs at once on a fresh node of a large pool take at most ${(Math.ceil(burst('slowest') / 100) / 10).toFixed(1)} s after their processes have started, and ${failures}.
`;
}

/** Returns the size of the cluster in "Start-up and memory", and the idle cost of one of its agents in this unit. */
export function readIdleAgentCost(
  page: string,
  unit: 'resident MB' | 'CPU in ms per minute',
): { readonly nodes: string; readonly figure: string } {
  const row = new RegExp(`^\\| idle agent in a cluster of (\\d+), ${unit} \\| (\\d+) `, 'm');
  const [, nodes, figure] = row.exec(page) ?? [];
  if (nodes === undefined || figure === undefined)
    throw new Error(`The benchmark page has no "${unit}" of an idle agent.`);
  return { nodes, figure };
}

function memoryFigure(page: string): string {
  const { nodes, figure } = readIdleAgentCost(page, 'resident MB');
  return `- An idle agent in a cluster of ${nodes} uses ${figure} MB.\n`;
}
