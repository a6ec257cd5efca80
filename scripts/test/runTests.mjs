// Builds, runs one tier of the tests with vitest, and ends on one line of counts.

import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { build } from '../build/build.mjs';
import { root } from '../setup/paths.mjs';
import { Failure, log, runAttached } from '../setup/progress.mjs';
import { closingLine, countTests } from './closingLine.mjs';

const PROGRESS = join(root, 'scripts', 'test', 'progressReporter.mjs');

/** The command of each tier, and what it covers. tiers.mjs assigns the files. */
const TIERS = {
  quick: [
    'npm test',
    'units, properties, short simulations, and the agent, plugin and library end to end',
  ],
  system: [
    'npm run test:system',
    'clusters of agents, longer simulations, real runtimes, packages, browser, upgrade (as root)',
  ],
  soak: ['npm run test:soak', 'long simulations, exhaustive models, mutants, the long red team'],
};

/** Runs the tests of a tier, or those of them that `args` select for vitest. Returns the exit code. */
export async function runTests(tools, tier, args) {
  if (tier === 'system' && process.getuid?.() !== 0) {
    throw new Failure(
      'The system tests create network namespaces and need root. Run them as root, or run `npm test`.',
    );
  }
  try {
    await build(tools);
  } catch (error) {
    process.stderr.write(`${error.message}\nThe build failed, so no test ran.\n`);
    return finish(undefined, 1);
  }
  return runVitest(tools, tier, args);
}

async function runVitest(tools, tier, args) {
  const directory = mkdtempSync(join(tmpdir(), 'hedgerow-test-report-'));
  const file = join(directory, 'report.json');
  try {
    const reporters = [
      '--reporter=default',
      `--reporter=${PROGRESS}`,
      '--reporter=json',
      `--outputFile.json=${file}`,
    ];
    const options = { cwd: root, env: { ...tools.env, TEST_TIER: tier } };
    const code = await runAttached('vitest', ['run', ...reporters, ...args], options);
    printOtherTiers(tier);
    return finish(readReport(file), code);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

function printOtherTiers(tier) {
  log(`this was the ${tier} tier. The other tiers add:`);
  for (const [name, [command, covers]] of Object.entries(TIERS))
    if (name !== tier) log(`  ${command.padEnd(20)} ${covers}`);
}

function finish(report, code) {
  const counts = countTests(report, code);
  process.stdout.write(`${closingLine(counts)}\n`);
  return code === 0 && counts.failed > 0 ? 1 : code;
}

function readReport(file) {
  return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined;
}
