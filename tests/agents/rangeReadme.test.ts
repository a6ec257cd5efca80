// Runs the README's program against the build, on free ports.
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { root } from '../../scripts/setup/paths.mjs';
import { createCleanup } from '../support/cleanup.ts';
import { freePort } from '../support/freePort.ts';
import { mustRun } from '../support/run.ts';
import { createHome } from '../support/testNode.ts';
import { readBlocks } from '../tidy/fencedBlocks.ts';

const cleanup = createCleanup();
afterEach(() => cleanup.run());

it("the README's program gives three peers a /24 and a /64 each, and the same ones at its next start", async () => {
  const home = createHome(cleanup);
  mkdirSync(join(home, 'node_modules'));
  symlinkSync(join(root, 'packages/node-agent'), join(home, 'node_modules/hedgerow'));
  let program =
    readBlocks('README.md')
      .find(({ language }) => language === 'js')
      ?.lines.join('\n') ?? '';
  const readme = readFileSync(join(root, 'README.md'), 'utf8');
  const [, ipv6Pool] = /a \/64 too, add `(.+?)` to `pools`/.exec(readme) ?? [];
  program = program.replace(/(pools: \[.+?)\]/, `$1, ${ipv6Pool}]`);
  for (const address of program.match(/127\.0\.0\.1:\d+/g) ?? [])
    program = program.replace(`'${address}'`, `"127.0.0.1:${await freePort()}"`);
  writeFileSync(join(home, 'app.mjs'), program);
  const start = async () => {
    const env = { IPAM_SECRET: 'a'.repeat(32) };
    const { stdout } = await mustRun('env', ['-C', home, process.execPath, 'app.mjs'], { env });
    return stdout.match(/\S+\/\d+/g) ?? [];
  };

  const ranges = await start();
  expect(new Set(ranges.filter((cidr) => /^10\.244\.\d+\.0\/24$/.test(cidr))).size).toBe(3);
  expect(new Set(ranges.filter((cidr) => /^fd00:244:.*\/64$/.test(cidr))).size).toBe(3);
  expect(await start()).toEqual(ranges);
});
