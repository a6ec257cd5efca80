// `npm run test:soak [-- [--fresh] WORD...]`: the soak tier's test files, all mutants and the long red team, or the parts whose
// names contain a word. A part that has passed on the same tree does not run again, except with `--fresh`.

import { execFileSync } from 'node:child_process';
import { rmSync, statSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { mutants } from '../../tests/sim/mutants/all.ts';
import { fingerprint } from '../setup/fingerprint.mjs';
import { cache, root } from '../setup/paths.mjs';
import { log } from '../setup/progress.mjs';
import { type Part, type Phase, runResumably } from './resumableRun.ts';
import { isReseeded, testFiles } from './tiers.mjs';

const MUTANTS_PER_PART = 10;
/** They change what the tests do. */
const VARIABLES = [
  'CHAOS_SEED',
  'CHAOS_SEEDS',
  'PROPERTY_SEED',
  'TEST_DEB',
  'TESTS_MAY_NOT_SKIP',
  'WHOLE_DEBIAN',
];

/** A hash of every file that git does not ignore, committed or not, and of the settings. */
function hashInputs(): string {
  const args = ['ls-files', '-z', '--cached', '--others', '--exclude-standard'];
  const files = execFileSync('git', args, { cwd: root, encoding: 'utf8' })
    .split('\0')
    .map((path) => join(root, path))
    .filter((path) => statSync(path, { throwIfNoEntry: false })?.isFile());
  const settings = VARIABLES.map((name) => process.env[name]);
  return fingerprint(files.sort(), [process.version, process.getuid?.(), ...settings]).slice(0, 16);
}

function nodePart(name: string, ...args: readonly string[]): Part {
  return { name, command: process.execPath, args: [...process.execArgv, ...args] };
}

function mutantParts(): readonly Part[] {
  // An equivalent mutant would use all its seeds, and pass whatever they show.
  const killable = mutants.filter(({ equivalent }) => equivalent === undefined);
  return Array.from({ length: Math.ceil(killable.length / MUTANTS_PER_PART) }, (_, at) => {
    const first = at * MUTANTS_PER_PART;
    const names = killable.slice(first, first + MUTANTS_PER_PART).map(({ name }) => name);
    const title = `mutants ${first + 1}-${first + names.length}`;
    return nodePart(title, 'tests/sim/mutants/cli.ts', '--again', '--shrink', '0', ...names);
  });
}

function allPhases(): readonly Phase[] {
  const all = testFiles('soak');
  const properties: Part = {
    name: 'properties',
    command: 'vitest',
    args: ['run', ...all.filter(isReseeded)],
  };
  const files = all
    .filter((name) => !isReseeded(name))
    .map((name): Part => ({ name, command: 'vitest', args: ['run', name] }));
  const cpuBound = files.filter(({ name }) => /^tests\/(sim|model)\//.test(name));
  const multiCore = files.filter(({ name }) =>
    /^tests\/agents\/(checkpoints|choice|crash)\./.test(name),
  );
  const isLong = ({ name }: Part): number => Number(name.endsWith('.soak.test.ts'));
  const mostlyIdle = files
    .filter((file) => ![...cpuBound, ...multiCore].includes(file))
    .sort((a, b) => isLong(b) - isLong(a));
  return [
    {
      width: Math.min(8, availableParallelism()),
      parts: [properties, ...cpuBound, ...mutantParts()],
    },
    // These spend much of their time waiting for agents. The long ones start first, so that none runs alone at the end.
    { width: 4, parts: mostlyIdle },
    // Each runs enough agents to use two cores.
    { width: 1, parts: multiCore },
    // It measures latencies, so it runs alone.
    { width: 1, parts: [nodePart('redteam', 'tests/redteam/main.ts', '--check')] },
  ];
}

const filters = process.argv.slice(2).filter((word) => word !== '--fresh');
const phases = allPhases().map(({ width, parts }) => ({
  width,
  parts: parts.filter(
    ({ name }) => filters.length === 0 || filters.some((word) => name.includes(word)),
  ),
}));
if (phases.every(({ parts }) => parts.length === 0)) {
  log(
    `No part of the soak tier matches ${filters.join(' ')}. Name a test file, "properties", "mutants" or "redteam".`,
  );
  process.exit(2);
}

const key = hashInputs();
const folder = join(cache, 'soak', key);
if (process.argv.includes('--fresh')) rmSync(folder, { recursive: true, force: true });
const interrupt = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => interrupt.abort());
process.env['TEST_TIER'] = 'soak';
const hasPassed = await runResumably(phases, {
  folder,
  signal: interrupt.signal,
  isCurrent: () => hashInputs() === key,
  say: (line) => log(`soak, ${(process.uptime() / 60).toFixed(1)} min: ${line}`),
});
process.exitCode = hasPassed ? 0 : 1;
