// The library works on the lowest Node of each range in its `engines`. `node:sqlite` in particular differs between minor versions.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { root } from '../../scripts/setup/paths.mjs';
import { fetchNode } from '../../scripts/setup/tools.mjs';
import { createCleanup } from '../support/cleanup.ts';
import { run } from '../support/run.ts';
import { createHome } from '../support/testNode.ts';

const library = join(root, 'packages/node-agent');
const ranges: string = JSON.parse(readFileSync(join(library, 'package.json'), 'utf8')).engines.node;
const lowest = ranges
  .split('||')
  .map((range) => [...(range.match(/\d+/g) ?? []), 0, 0].slice(0, 3).join('.'));
const timeoutMs = 600_000;

const cleanup = createCleanup();
afterAll(() => cleanup.run());

describe.each(lowest)('Node %s', { timeout: timeoutMs }, (version) => {
  let node = '';
  beforeAll(async () => {
    const advice = 'Check the network with `npm ping`.';
    node = join(await fetchNode(process.platform, process.arch, advice, version), 'bin/node');
  }, timeoutMs);

  it("runs the first example of the built library's README", async () => {
    const readme = readFileSync(join(library, 'README.md'), 'utf8');
    const [, example = ''] = /^```js\n(.*?)^```$/ms.exec(readme) ?? [];
    const options = { env: { TMPDIR: createHome(cleanup) }, timeoutMs };
    const ran = await run(
      'env',
      ['-C', library, node, '--input-type=module', '-e', example],
      options,
    );
    expect(ran, ran.stderr).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('pod-1 has 10.244.'),
    });
  });

  it('passes the tests that write, read and migrate every table', async () => {
    const files = ['acceptors', 'damage', 'database', 'store', 'tokens'].map((name) =>
      join(library, `src/store/${name}.test.ts`),
    );
    const vitest = [join(root, 'node_modules/vitest/vitest.mjs'), 'run', '--maxWorkers=1'];
    const ran = await run(node, [...vitest, ...files], { env: { TEST_TIER: 'quick' }, timeoutMs });
    expect(ran.code, ran.stdout + ran.stderr).toBe(0);
  });
});
