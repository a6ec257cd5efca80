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

/** Runs before the program. It defines a logger that prints only complaints, and a function that prints the long timers that keep Node running. */
const probes = `import { createHook } from 'node:async_hooks';
const timers = [];
createHook({ init: (_, type, __, timer) => type === 'Timeout' && timers.push(timer) }).enable();
const complain = (_, message) => console.log('logged:', message);
const log = { debug() {}, info() {}, warn: complain, error: complain };
function printTimers() {
  for (const timer of timers)
    if (timer.hasRef() && !timer._destroyed && timer._idleTimeout > 100) console.log('timer:', timer._idleTimeout);
}
`;

it("the README's program gives three peers a /24 and a /64 each, and the same ones at its next start. It blames no peer, and leaves no timer", async () => {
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
  program = program.replace('...options,', '...options, log,');
  writeFileSync(join(home, 'app.mjs'), `${probes}${program}\nprintTimers();`);
  const start = async () => {
    const env = { IPAM_SECRET: 'a'.repeat(32) };
    const { stdout } = await mustRun('env', ['-C', home, process.execPath, 'app.mjs'], { env });
    expect(stdout).not.toMatch(/^timer:|Hedgerow agent/m);
    return stdout.match(/\S+\/\d+/g) ?? [];
  };

  const ranges = await start();
  expect(new Set(ranges.filter((cidr) => /^10\.244\.\d+\.0\/24$/.test(cidr))).size).toBe(3);
  expect(new Set(ranges.filter((cidr) => /^fd00:244:.*\/64$/.test(cidr))).size).toBe(3);
  expect(await start()).toEqual(ranges);
});
