// The README and the manual take their figures from the benchmark report.

import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { withFigures } from '../../bench/readme.ts';
import { renderSummary } from '../../bench/summary.ts';

const read = (path: string): string =>
  readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');
const [readme, page] = [read('README.md'), read('bench/README.md')];

it('the README has the figures of the benchmark page', () => {
  expect(readme).toBe(withFigures(readme, page));
});

it('changed figures in the benchmark report are copied to the README', () => {
  const changed = `| allocated | allocator | ADD p50 |
| ---: | --- | ---: |
| 0 | Hedgerow | 1.5 |
| 0 | host-local | 2.5 |
| 1,000 | Hedgerow | 3.5 |

| ADDs at once | allocator | rounds | failed | unfinished | slowest |
| ---: | --- | ---: | ---: | ---: | ---: |
| 100 | Hedgerow | 3 | 0 | 0 | 90 |
| 1,000 | Hedgerow | 3 | 4 | 1 | 1,210 |

| idle agent in a cluster of 15, resident MB | 77 | 99 | 0.78 |
`;
  expect(withFigures(readme, changed)).toContain(`
- One allocation (a CNI ADD) on a node without containers takes 1.5 ms (host-local: 2.5 ms).
- 1,000 ADDs at once on a fresh node of a large pool take at most 1.3 s after their processes have started, and 5 fail in 3 rounds.
- An idle agent in a cluster of 15 uses 77 MB.
`);
});

it('updating the README fails if the benchmark report lacks a figure', () => {
  expect(() => withFigures(readme, '')).toThrow('The benchmark page has no');
});

it('the manual has the figures of the benchmark report', async () => {
  await expect(renderSummary(page)).toMatchFileSnapshot('../../docs/reference/benchmarks.md');
});

it('the index of the benchmark report links to every section', () => {
  const links = page.match(/(?<=^\| \[.*\]\(#)[^)]+/gm) ?? [];
  const titles = page.match(/(?<=^## ).*/gm) ?? [];
  const anchors = titles.map((title) =>
    title.toLowerCase().replace(/[,']/g, '').replaceAll(' ', '-'),
  );
  expect(links.toSorted()).toEqual(anchors.toSorted());
});

it('changed figures in the benchmark report are copied to the manual', () => {
  const changed = page.replace(/(?<=^\| 0 \| Hedgerow \| )\S+/m, '98.76');
  expect(renderSummary(changed)).toContain(
    '| one ADD with 0 addresses allocated, median ms | 98.76 |',
  );
});

it('the README and the manual give the same memory for an idle agent', () => {
  const changed = page.replace(
    /(?<=^\| idle agent in a cluster of \d+, resident MB \| )\d+/m,
    '777',
  );
  expect(withFigures(readme, changed)).toContain('uses 777 MB');
  expect(renderSummary(changed)).toContain('uses 777 MB');
});

it('the manual has no column for an allocator that was not measured', () => {
  const changed = page.replaceAll(/^.*\| whereabouts \|.*\n/gm, '');
  expect(renderSummary(changed)).toContain('| measure | Hedgerow | host-local |\n');
});

it.each(['ADD p50', '## Agents by cluster size', 'Machine: '])(
  'summarizing a benchmark report without "%s" fails',
  (text) => {
    expect(() => renderSummary(page.replaceAll(text, ''))).toThrow('The benchmark page has no');
  },
);
