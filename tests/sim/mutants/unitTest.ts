// Runs one test in a separate vitest process, with and without a mutant. A test that is missing, does not load, hangs, or fails
// on the unchanged source is an error, and never counts as a kill.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { JsonTestResults } from 'vitest/node';
import { bundle } from './load.ts';
import type { Mutant, UnitTest } from './types.ts';

const vitest = fileURLToPath(new URL('vitest.mjs', import.meta.resolve('vitest/package.json')));
const timeoutMs = 240_000;

/** The failure message of the test under the mutant, or undefined if the mutant survives. */
export async function testMutant(
  mutant: Mutant,
  [file, name]: UnitTest,
): Promise<string | undefined> {
  const folder = mkdtempSync(join(tmpdir(), 'hedgerow-mutant-'));
  try {
    writeFileSync(join(folder, 'original.test.mjs'), await bundle(file, undefined));
    writeFileSync(join(folder, 'mutant.test.mjs'), await bundle(file, mutant));
    const report = runVitest(folder, name);
    const failure = failureMessage(report, 'original.test.mjs', name);
    if (failure !== undefined)
      throw new Error(`"${name}" fails on the unchanged source: ${failure}`);
    return failureMessage(report, 'mutant.test.mjs', name);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function runVitest(folder: string, name: string): JsonTestResults {
  const outputFile = join(folder, 'report.json');
  const test = {
    testNamePattern: RegExp.escape(name),
    testTimeout: timeoutMs,
    // A thread ends with its process, even if the mutant loops forever.
    pool: 'threads',
    maxWorkers: 1,
    isolate: false,
    experimental: { viteModuleRunner: false, nodeLoader: false },
    reporters: ['json'],
    outputFile,
  };
  writeFileSync(join(folder, 'vitest.config.mjs'), `export default ${JSON.stringify({ test })};`);
  const { error, stderr } = spawnSync(process.execPath, [vitest, 'run', '--configLoader=native'], {
    cwd: folder,
    timeout: timeoutMs,
    killSignal: 'SIGKILL',
  });
  if (!existsSync(outputFile))
    throw new Error(`vitest did not finish "${name}": ${error ?? stderr}`);
  return JSON.parse(readFileSync(outputFile, 'utf8'));
}

function failureMessage(
  { testResults }: JsonTestResults,
  file: string,
  name: string,
): string | undefined {
  const { assertionResults = [], message = '' } =
    testResults.find((each) => basename(each.name) === file) ?? {};
  const ran = assertionResults.filter(({ status }) => status === 'passed' || status === 'failed');
  if (ran.length !== 1)
    throw new Error(`"${name}" must match one test, but ${ran.length} ran in ${file}. ${message}`);
  const failure = ran[0]?.failureMessages?.[0];
  // Patches are not type-checked, so one can still fit after a name that it uses is gone.
  if (failure?.startsWith('ReferenceError')) throw new Error(`${file} is invalid: ${failure}`);
  // The report keeps the message. The stack trace has only paths of this machine.
  return failure?.split('\n    at ')[0];
}
