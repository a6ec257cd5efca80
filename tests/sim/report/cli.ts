// `npm run sim:report -- --seed N --seeds 1000` runs seeds of the main mix and writes their sections of README.md.
// Results are kept by commit in .cache, and no seed runs twice. A stopped run thus resumes, and processes with different seeds add up.
// `--minutes` ends the run early. `--convergence` also measures that section again.
// `--commit` runs nothing, and writes the stored results of that commit again, with the current endings.json.
import { appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { cache } from '../../../scripts/setup/paths.mjs';
import { renderChart } from './chart.ts';
import { sourceCommit } from './commit.ts';
import { type Condition, measureConvergence } from './convergence.ts';
import { crashSection, neverHitFile } from './crashes.ts';
import { readEndings } from './endings.ts';
import { coverageOf, missingFaults, runSeed, type SeedResult } from './measure.ts';
import { convergenceSection, faultSection, runSection } from './page.ts';
import { withSection } from './section.ts';

const { values } = parseArgs({
  options: {
    seed: { type: 'string' },
    seeds: { type: 'string', default: '300' },
    commit: { type: 'string' },
    minutes: { type: 'string', default: '100000' },
    convergence: { type: 'boolean', default: false },
  },
});
const [first, count] = values.commit === undefined ? [numberOf('seed'), numberOf('seeds')] : [0, 0];
const minutes = numberOf('minutes');
const commit = values.commit ?? sourceCommit();
if (values.commit !== undefined && (values.seed !== undefined || values.convergence)) {
  process.stderr.write('--commit runs nothing: leave out --seed and --convergence\n');
  process.exit(2);
}
const journal = join(cache, `simulation-${commit}.jsonl`);
if (values.commit !== undefined && !existsSync(journal)) {
  process.stderr.write(`--commit ${commit}: there are no results in ${journal}\n`);
  process.exit(2);
}
mkdirSync(cache, { recursive: true });
appendFileSync(journal, '');

const done = new Set(readResults().map(({ seed }) => seed));
for (let seed = first; seed < first + count && performance.now() < minutes * 60_000; seed += 1) {
  if (done.has(seed)) continue;
  const result = runSeed(seed);
  appendFileSync(journal, `${JSON.stringify(result)}\n`);
  process.stderr.write(`seed ${seed}: ${result.failure ?? 'passed'}\n`);
}

const results = readResults();
const coverage = coverageOf(results);
const sections = [
  runSection(commit, results, readEndings()),
  faultSection(coverage),
  crashSection(coverage),
];
if (values.convergence) {
  const conditions: readonly Condition[] = ['quiet', 'lossy', 'partition'];
  const convergence = [3, 5, 10, 20, 50, 100, 200].flatMap((nodes) =>
    conditions.map((condition) => measureConvergence(nodes, condition, 11)),
  );
  sections.push(convergenceSection(commit, convergence));
  writeFileSync(join(import.meta.dirname, 'convergence.svg'), renderChart(convergence));
}
const page = join(import.meta.dirname, 'README.md');
writeFileSync(page, sections.reduce(withSection, readFileSync(page, 'utf8')));
writeFileSync(join(import.meta.dirname, 'neverHit.csv'), neverHitFile(coverage));

const failed = results.filter(({ failure }) => failure !== undefined);
const missing = missingFaults(coverage);
process.stdout.write(`${failed.length} of ${results.length} seeds failed at ${commit}\n`);
if (missing.length > 0) process.stdout.write(`never occurred: ${missing.join(', ')}\n`);
process.exitCode = failed.length + missing.length > 0 ? 1 : 0;

function numberOf(name: 'seed' | 'seeds' | 'minutes'): number {
  if (/^\d+$/.test(values[name] ?? '')) return Number(values[name]);
  process.stderr.write(`--${name} needs a whole number, as in: --seed 5000 --seeds 300\n`);
  process.exit(2);
}

function readResults(): readonly SeedResult[] {
  const lines = readFileSync(journal, 'utf8').split('\n').slice(0, -1);
  const all = lines.map((line): SeedResult => JSON.parse(line));
  return [...new Map(all.map((each) => [each.seed, each])).values()].sort(
    (a, b) => a.seed - b.seed,
  );
}
