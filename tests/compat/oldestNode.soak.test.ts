// The library works on the lowest Node of each range in its `engines`. `node:sqlite` in particular differs between minor versions.

import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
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

  it.each([
    ['A replicated allocator', '10.8.0.2'],
    ['An agent for containers', 'pod-1 has 10.244.'],
  ])("runs the example '%s' of the built library's README", async (heading, printed) => {
    const readme = readFileSync(join(library, 'README.md'), 'utf8');
    const section = readme.split(`## ${heading}\n`)[1] ?? '';
    const [, example = ''] = /^```js\n(.*?)^```$/ms.exec(section) ?? [];
    const home = createHome(cleanup);
    symlinkSync(join(root, 'node_modules'), join(home, 'node_modules'));
    // Another test may be using the default port.
    const listening = "openIpam({ listen: ['/ip4/127.0.0.1/tcp/0'],";
    writeFileSync(join(home, 'example.mjs'), example.replace('openIpam({', listening));
    const options = { env: { TMPDIR: home }, timeoutMs };
    const ran = await run('env', ['-C', home, node, 'example.mjs', '--create'], options);
    expect(ran, ran.stderr).toMatchObject({ code: 0, stdout: expect.stringContaining(printed) });
  });

  it('passes the tests that write, read and migrate every table', async () => {
    const files = ['acceptors', 'damage', 'database', 'store', 'tokens'].map((name) =>
      join(library, `src/member/store/${name}.test.ts`),
    );
    const vitest = [join(root, 'node_modules/vitest/vitest.mjs'), 'run', '--maxWorkers=1'];
    const ran = await run(node, [...vitest, ...files], {
      env: { TEST_TIER: 'quick' },
      timeoutMs,
    });
    expect(ran.code, ran.stdout + ran.stderr).toBe(0);
  });
});
