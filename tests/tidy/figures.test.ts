// The README takes its figures from the benchmark report.

import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { sectionNames } from '../../bench/benchmarks.ts';
import { withFigures } from '../../bench/readme.ts';
import { parseReport, renderReport, withSection } from '../../bench/report.ts';

const read = (path: string): string =>
  readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');
const [readme, page] = [read('README.md'), read('docs/reference/benchmarks.md')];
const report = parseReport(page);
const readmeWithCni = (table: string): string =>
  withFigures(readme, withSection(report, 'cni', table, '2030-01-01'));

it('the README has the figures of the report', () => {
  expect(readme).toBe(withFigures(readme, report));
});

it('the report has a section for every benchmark, and no other', () => {
  expect(Object.keys(report.texts)).toEqual(sectionNames);
  expect(renderReport(report)).toBe(page);
});

it('the README gives ratios to the measured peers, also where Hedgerow is slower', () => {
  expect(
    readmeWithCni(`| ms | Hedgerow | host-local |
| --- | ---: | ---: |
| ADD, 0 allocated | 1.5 | 6 |
| 100 ADDs at once | 1,200 | 800 |`),
  ).toContain('| a CNI ADD | 0.25 × host-local |\n| 100 ADDs at once | 1.5 × host-local |\n');
});

it('the README gives no ratio for a burst in which calls failed', () => {
  expect(
    readmeWithCni(`| ms | Hedgerow | host-local |
| --- | ---: | ---: |
| ADD, 0 allocated | 1.5 | 6 |
| 100 ADDs at once | 90 (4 of 300 unserved) | 800 |`),
  ).toContain('| 100 ADDs at once | no ratio to host-local (calls failed) |');
});

it('updating the README fails if the report lacks a figure', () => {
  expect(() => readmeWithCni('')).toThrow('The report has no row');
});

it('the report names both days if a section is measured again later', () => {
  const again = withSection({ ...report, days: ['2030-01-01'] }, 'cni', '', '2030-01-03');
  expect(renderReport(again)).toContain('- Date: 2030-01-01 to 2030-01-03\n');
});
