// Hunts all mutants, or those named, and says which seed found each. With `--record` what became of them goes into
// tests/sim/report/mutants.json, after each, and into tests/sim/report/README.md; others there stay as they are.
// `--again` starts with the seed that found each mutant last time, which is several times faster.
import { readFileSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { allCheckers } from '@hedgerow/core/testing';
import { sourceCommit } from '../report/commit.ts';
import { type MutantResult, withMutants } from '../report/protocolMutants.ts';
import { mutants } from './all.ts';
import { type KillResult, kill } from './kill.ts';
import type { Mutant } from './types.ts';

const USAGE =
  'Usage: npm run sim:mutants -- [--again] [--record] [--seeds N] [--nodes N] [--shrink N] [--shrink-steps N] [--invariant S1] [NAME...]\n';

function readArguments() {
  try {
    return parseArgs({
      allowPositionals: true,
      options: {
        seeds: { type: 'string', default: '100' },
        nodes: { type: 'string', default: '5' },
        record: { type: 'boolean', default: false },
        again: { type: 'boolean', default: false },
        shrink: { type: 'string', default: '1000' },
        'shrink-steps': { type: 'string', default: '20000000' },
        help: { type: 'boolean' },
        invariant: { type: 'string' },
      },
    });
  } catch (error) {
    process.stderr.write(`${(error as Error).message}\n${USAGE}`);
    return process.exit(2);
  }
}

const { values, positionals } = readArguments();
if (values.help) {
  process.stdout.write(USAGE);
  process.exit(0);
}
const RESULTS = new URL('../report/mutants.json', import.meta.url);
const PAGE = new URL('../report/README.md', import.meta.url);

const problems = [
  ...positionals
    .filter((word) => !mutants.some(({ name }) => name === word))
    .map((word) => `No mutant is named ${word}. tests/sim/report/README.md lists them.\n`),
  ...(['seeds', 'nodes', 'shrink', 'shrink-steps'] as const)
    .filter((flag) => !/^\d+$/.test(values[flag]))
    .map((flag) => `--${flag} needs a whole number.\n`),
];
const invariants = new Set(allCheckers().map(({ invariant }) => invariant));
if (values.invariant !== undefined && !invariants.has(values.invariant))
  problems.push(
    `No checker has the invariant ${values.invariant}. Name one of: ${[...invariants].join(' ')}\n`,
  );
if (Number(values.nodes) === 0) problems.push('--nodes needs at least 1.\n');
if (problems.length > 0) {
  process.stderr.write(problems.join(''));
  process.exit(2);
}
if (values.shrink !== '0')
  process.stderr.write('Shrinking a trace can take minutes; --shrink 0 skips it.\n');

const commit = values.record ? sourceCommit() : undefined;
const chosen = mutants.filter(({ name }) => positionals.length === 0 || positionals.includes(name));
const events: number[] = [];
const survivors: string[] = [];
let killed = 0;
for (const mutant of chosen) {
  const outcome = await runMutant(mutant);
  if (outcome.message !== undefined) killed += 1;
  if (outcome.events !== undefined) events.push(outcome.events);
  if (outcome.message === undefined && mutant.equivalent === undefined) survivors.push(mutant.name);
  process.stdout.write(`${mutant.name}: ${describeResult(outcome)} (${mutant.says})\n`);
  if (values.record) record(mutant, outcome);
}

async function runMutant(mutant: Mutant): Promise<KillResult> {
  const options = {
    firstSeed: 0,
    maxSeeds: Number(values.seeds),
    nodes: Number(values.nodes),
    shrinkRuns: Number(values.shrink),
    shrinkSteps: Number(values['shrink-steps']),
    ...mutant.runs,
    ...(values.invariant === undefined ? {} : { invariant: values.invariant }),
  };
  const { seed = 0 } =
    (values.again && readResults().find(({ name }) => name === mutant.name)) || {};
  if (seed > 0 && !mutant.test && !mutant.situation) {
    const outcome = await kill(mutant, { ...options, firstSeed: seed, maxSeeds: 1 });
    if (outcome.message !== undefined) return { ...outcome, seeds: seed + 1 };
  }
  return kill(mutant, options);
}

function readResults(): readonly MutantResult[] {
  return JSON.parse(readFileSync(RESULTS, 'utf8'));
}

function describeResult({ message, seeds, situation, invariant, events }: KillResult): string {
  if (message === undefined) return `survived ${situation ?? `${seeds} seeds`}`;
  if (situation !== undefined) return `situation ${situation}: ${message}`;
  if (seeds === 0) return 'its unit test fails';
  return `seeds: ${seeds}, ${invariant}, ${events ?? '-'} events`;
}

/** In the order of the list of mutants; what is no mutant any more goes. */
function record({ name, says, equivalent }: Mutant, outcome: KillResult): void {
  const before = readResults();
  const known = new Map<string, unknown>(before.map((each) => [each.name, each]));
  // Shrinking takes most of the time, so a run without it keeps the last length.
  const last = outcome.seed === undefined ? undefined : before.find((each) => each.name === name);
  const events = outcome.events ?? last?.events;
  // A stack trace has only the paths of temporary files.
  const message = outcome.message?.split('\n    at ')[0];
  const result = { name, says, equivalent, ...outcome, message, events, commit };
  known.set(name, { ...result, mutant: undefined });
  const results = mutants.flatMap((each) => known.get(each.name) ?? []);
  const text = `${JSON.stringify(results, undefined, 2)}\n`;
  writeFileSync(RESULTS, text);
  const page = withMutants(readFileSync(PAGE, 'utf8'), JSON.parse(text));
  writeFileSync(PAGE, page);
}

events.sort((a, b) => a - b);
const median = events.length > 0 ? `, median trace ${events[events.length >> 1]} events` : '';
const equivalent = chosen.length - killed - survivors.length;
process.stdout.write(`${killed} of ${chosen.length} killed, ${equivalent} equivalent${median}\n`);
if (survivors.length > 0) process.stdout.write(`survivors: ${survivors.join(' ')}\n`);
process.exitCode = survivors.length > 0 ? 1 : 0;
