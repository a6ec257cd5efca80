// Writes tests/sim/report/README.md: `npm run sim:report -- --minutes 10`, in minutes of CPU time. The mutants' results come
// from mutants.json, which `npm run sim:mutants -- --record` writes.
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import type { CodeScore } from './codeMutants.ts';
import { type Condition, convergenceOf } from './convergence.ts';
import { neverHitFile } from './crashes.ts';
import type { Lies } from './liesSection.ts';
import { missingFaults, runSwarm } from './measure.ts';
import { pageOf, withSwarm } from './page.ts';
import { addUp, type Partial } from './partials.ts';
import { pictureOf } from './picture.ts';
import type { MutantResult } from './protocolMutants.ts';
import { costWith, speedOf } from './speed.ts';

const { values } = parseArgs({
  options: {
    seed: { type: 'string', default: '100000' },
    minutes: { type: 'string' },
    keep: { type: 'boolean', default: false },
    partials: { type: 'string', multiple: true, default: [] },
  },
});
const here = dirname(fileURLToPath(import.meta.url));
const partials = values.partials.map((path) => JSON.parse(readFileSync(path, 'utf8')) as Partial);
const minutes = Number(values.minutes ?? (partials.length > 0 ? 0 : 10));
const swarm = runSwarm(Number(values.seed), minutes * 60_000, addUp(partials));
const problems = [
  ...missingFaults(swarm.coverage).map((name) => `the fault ${name} never occurred`),
  ...swarm.violations.map(
    ({ seed, violation }) =>
      `${violation.invariant} is violated: npm run sim -- --night --seed ${seed}`,
  ),
];
for (const problem of problems) process.stderr.write(`${problem}\n`);
if (problems.length > 0) process.exitCode = 1;
writeFileSync(join(here, 'neverHit.csv'), neverHitFile(swarm.coverage));
const lies = JSON.parse(readFileSync(join(here, 'lies.json'), 'utf8')) as Lies;
// With `--keep` the run alone is written anew: speeds and convergence stay as they were measured.
if (values.keep) {
  const path = join(here, 'README.md');
  writeFileSync(path, withSwarm(readFileSync(path, 'utf8'), swarm, lies));
  process.exit();
}
const speeds = [speedOf(10, 4_000_000), speedOf(50, 4_000_000), speedOf(200, 4_000_000)];
const costs = [0, 1_000, 10_000, 50_000].map((records) => costWith(records, 72, 2));
const conditions: readonly Condition[] = ['quiet', 'lossy', 'partition'];
const convergence = [3, 5, 10, 20, 50, 100, 200].flatMap((nodes) =>
  conditions.map((condition) => convergenceOf(nodes, condition, 11)),
);
const mutants = JSON.parse(
  readFileSync(join(here, 'mutants.json'), 'utf8'),
) as readonly MutantResult[];
const codeMutants = JSON.parse(readFileSync(join(here, 'mutationScore.json'), 'utf8')) as CodeScore;
const page = pageOf({ swarm, lies, speeds, costs, convergence, mutants, codeMutants });
writeFileSync(join(here, 'README.md'), page);
writeFileSync(join(here, 'convergence.svg'), pictureOf(convergence));
