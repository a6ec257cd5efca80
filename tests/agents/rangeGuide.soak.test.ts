// Runs the vitest test that the library guide shows, against the build.
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { root } from '../../scripts/setup/paths.mjs';
import { createCleanup } from '../support/cleanup.ts';
import { mustRun } from '../support/run.ts';
import { createHome } from '../support/testNode.ts';
import { readBlocks } from '../tidy/fencedBlocks.ts';

const cleanup = createCleanup();
afterEach(() => cleanup.run());

it("the guide's test of a program with real peers passes as printed", async () => {
  const home = createHome(cleanup);
  const vitest = join(root, 'node_modules/vitest');
  mkdirSync(join(home, 'node_modules'));
  symlinkSync(join(root, 'packages/node-agent'), join(home, 'node_modules/hedgerow'));
  symlinkSync(vitest, join(home, 'node_modules/vitest'));
  const block = readBlocks('docs/how-to/library.md').find(({ lines }) =>
    lines.join().includes('vitest'),
  );
  writeFileSync(join(home, 'routes.test.js'), block?.lines.join('\n') ?? '');
  // An installed package lies in node_modules, which vitest leaves to Node.js. A link does not.
  const config = 'export default { test: { server: { deps: { external: [/packages/] } } } };';
  writeFileSync(join(home, 'vitest.config.mjs'), config);

  const command = ['-C', home, process.execPath, join(vitest, 'vitest.mjs'), 'run'];
  const env = { NO_COLOR: '1', TMPDIR: home };
  const { stdout } = await mustRun('env', command, { env, timeoutMs: 240_000 });
  expect(stdout).toMatch(/Tests +1 passed/);
});
