// The fast-check property in the simulator's guide can fail: as printed, it finds a bug that duplicates addresses.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type RunResult, run } from '../support/run.ts';
import { bundle, stopBundler } from './mutants/load.ts';
import { mutant } from './mutants/types.ts';

const guide = readFileSync(new URL('../../docs/how-to/simulator.md', import.meta.url), 'utf8');
const timeoutMs = 600_000;

/** Ownership stays correct, so only containers can reveal this bug. */
const firstBlockForAll = mutant(
  'firstBlockForAll',
  'the simulated plugin maps the upper eight blocks of the pool to the lower eight',
  'testing/machine/containers.ts',
  'return this.onAllocated(id, addresses, name, requested);',
  'return this.onAllocated(id, addresses.map((address) => address % 2048), name, requested);',
);

/** Runs the guide's program on the mutant, with `search` replaced. */
async function runGuide(search = '', replacement = ''): Promise<RunResult> {
  const folder = mkdtempSync(join(tmpdir(), 'hedgerow-mutant-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const testing = join(folder, 'testing.mjs');
  writeFileSync(testing, await bundle('testing/index.ts', firstBlockForAll));
  await stopBundler();
  const [, printed = ''] = /## With fast-check.*?```ts\n(.*?)```/s.exec(guide) ?? [];
  const program = printed
    .replace("'@hedgerow/core/testing'", JSON.stringify(testing))
    .replace(search, replacement)
    // Shrinking would take most of the time, and has its own test.
    .replace('numRuns:', 'endOnFailure: true, numRuns:');
  const flags = ['--conditions=hedgerow-source', '--input-type=module', '-e', program];
  return run(process.execPath, flags, { timeoutMs });
}

describe("the simulator guide's fast-check property, on a mutant that duplicates addresses", {
  timeout: timeoutMs,
}, () => {
  it('fails at the first address that the mutant allocates wrongly', async () => {
    expect((await runGuide()).stderr).toMatch(/S[14] is broken/);
  });

  it("reports the duplicate address if it is told to tolerate addresses in another node's block", async () => {
    const { stderr } = await runGuide('shrink:', "tolerated: ['S4'], shrink:");
    expect(stderr).toMatch(/S1 is broken.* is live on n\d and on n\d/s);
  });
});
