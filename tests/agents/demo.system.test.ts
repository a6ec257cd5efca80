// The demos of README.md run to their end. Each demo throws if one of its own checks fails.

import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { compileCache } from '../support/compileCache.ts';
import { requires } from '../support/requires.ts';
import { mustRun } from '../support/run.ts';
import { isSoak } from '../support/sample.ts';

const program = fileURLToPath(new URL('../../scripts/demo/demo.ts', import.meta.url));
const flag = '--conditions=hedgerow-source';
// Many times the usual duration, to allow for a busy machine.
const timeoutMs = 600_000;

async function demo(...args: readonly string[]): Promise<string> {
  const { stdout } = await mustRun(process.execPath, [flag, program, ...args], {
    env: compileCache,
    timeoutMs,
  });
  return stdout;
}

/** Which node gets which range differs between runs. Of a view, this keeps only the set of owners. */
function withoutRanges(text: string): string {
  return text
    .replaceAll(/10\.244\.\d+/g, 'BLOCK')
    .replaceAll(/[A-D]{32}/g, (view) => [...new Set(view)].sort().join(''));
}

describe('npm run demo', { timeout: timeoutMs + 10_000 }, () => {
  it('prints the excerpt of the README, and fits on two screens', async () => {
    const told = await demo();
    const readme = readFileSync(new URL('../../README.md', import.meta.url), 'utf8');
    const excerpt = /```text\n([^`]+)```\s+<!-- checked by tests\/agents\/demo/.exec(readme)?.[1];
    expect(withoutRanges(told)).toContain(withoutRanges(excerpt ?? 'The README has no excerpt.'));
    expect(told).toMatch(/input .*"hedgerow-ipam".*result .*"address":"10\.244\./s);
    expect(told).toMatch(
      /is killed.*13 addresses on 4 hosts, and no duplicate\n\nCleaned up\.\n$/s,
    );
    expect(told.split('\n').length).toBeLessThanOrEqual(48);
  });

  if (!isSoak()) return;
  const needs = { root: true, netns: true, binaries: ['ip', 'ping', 'ptp', 'bridge'] };
  it.skipIf(requires(needs))('connects pods in network namespaces with --netns', async () => {
    const told = await demo('--netns');
    expect(told.match(/every pod to every other: all answered/g)).toHaveLength(4);
    expect(told).toMatch(/plugin "ptp".*plugin "bridge".*Cleaned up\.$/ms);
  });
});
