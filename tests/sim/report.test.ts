// The simulation report draws from mixes that cover every fault, and the published page shows that each one occurred.
import { readFileSync } from 'node:fs';
import { Coverage, faultNames } from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { crashSection, neverHitFile } from './report/crashes.ts';
import { enablesAny, seedAt } from './report/measure.ts';
import { nightlyRun } from './report/nightlyMix.ts';

it('enables every fault within its first 200 seeds, and repeats no seed', () => {
  const seeds = Array.from({ length: 200 }, (_, position) => seedAt(100_000, position));
  const scripts = seeds.map((seed) => nightlyRun(seed).script);
  expect(new Set(seeds).size).toBe(seeds.length);
  expect(faultNames.filter((name) => !scripts.some((one) => enablesAny(one, [name])))).toEqual([]);
});

it('publishes no fault that never occurred', () => {
  const page = readFileSync(new URL('report/README.md', import.meta.url), 'utf8');
  const rows = [...page.matchAll(/^\| (\w+) \| (\d+) \| (?:share|hourly) \|/gm)];
  expect(rows.length).toBeGreaterThan(60);
  expect(rows.filter(([, , count]) => count === '0').map(([, name]) => name)).toEqual([]);
});

it('counts the combinations that its data file lists', () => {
  const coverage = new Coverage();
  coverage.struck('lose', 0);
  coverage.crashed('afterSend', 'grant', 1_000);
  const rows = neverHitFile(coverage).trim().split('\n').slice(1);
  const listed = rows.flatMap((row) => row.split(',')[2]?.split(' ') ?? []).length;
  expect(rows.find((row) => row.startsWith('grant,crashAfterSend,'))).not.toMatch(/\blose\b/);
  expect(crashSection(coverage).join(' ')).toMatch(
    new RegExp(`Of ${listed + 1} combinations .* ${listed} never occurred`),
  );
});
