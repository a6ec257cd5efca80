// The simulation report shows what ran, at which commit, and each failure.
import { readFileSync } from 'node:fs';
import { Coverage } from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { crashSection, neverHitFile } from './report/crashes.ts';
import { runSection } from './report/page.ts';

it('the simulation report names the commit, the seeds, each failure and only the features that ran', () => {
  const counts = { faults: [], crashes: [], checkpoints: [], steps: 1, simulatedMs: 1 };
  const run = {
    ...counts,
    features: [['zones', 1]],
    excused: [
      ['S1', 2],
      ['S1: a limit', 2],
    ],
  } as const;
  const results = [5, 6, 7, 20].map((seed) => ({
    ...run,
    seed,
    ...(seed === 5 && { excused: [] }),
    ...(seed === 6 && { failure: 'S3: lost' }),
    ...(seed === 7 && { failure: 'L8: starved', excused: [['L11', 1]] as const }),
  }));
  const text = runSection('abcd1234', results, {
    7: { by: 'a fix', why: 'A donor refused.' },
  }).join('\n');
  expect(text).toContain('At commit abcd1234, 4 seeds of the main mix (5 to 7, 20)');
  expect(text).toContain('first run: 2.');
  expect(text).toContain('- seed 6: S3: lost. **Still open.**');
  expect(text).toContain('- seed 7: L8: starved. **Ended by a fix.** A donor refused.');
  expect(text).toContain('excused a failure in 3 runs, and a duplicate address (S1) in 2 of them');
  expect(text).toContain('| zones | 4 |');
  expect(text).toContain('| S1: a limit | 2 | 4 |');
  expect(text).not.toContain('yjsReplica');
});

it('every fault in the published simulation report occurred at least once', () => {
  const page = readFileSync(new URL('report/README.md', import.meta.url), 'utf8');
  const section = page.split('\n## ').find((each) => each.startsWith('Faults')) ?? '';
  const rows = [...section.matchAll(/^\| (\w+) \| (\d+) \|/gm)];
  expect(rows.length).toBeGreaterThan(60);
  expect(rows.filter(([, , count]) => count === '0').map(([, name]) => name)).toEqual([]);
});

it("the report's count of untested crash combinations matches its data file", () => {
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
