// On a system where a command cannot work, it stops before it installs anything, and names a command that does.

import { spawnSync } from 'node:child_process';
import { afterEach, expect, it, vi } from 'vitest';
import { checkSystem } from '../../scripts/checkSystem.mjs';
import { root } from '../../scripts/setup/paths.mjs';

afterEach(() => vi.unstubAllEnvs());

/** Runs a script on a Node that reports another platform or version. */
function runWith(property: 'platform' | 'version', value: string, ...args: string[]) {
  const pretend = `data:text/javascript,Object.defineProperty(process,'${property}',{value:'${value}'})`;
  const options = { cwd: root, env: { PATH: '' }, encoding: 'utf8' } as const;
  return spawnSync(process.execPath, ['--import', pretend, ...args], options);
}

it.each([
  ['demo', 'hedgerow-checkout npm run demo'],
  ['test', 'hedgerow-checkout npm run test'],
  ['test:system', 'virtual machine'],
  ['package', 'docker build --target packages'],
])('npm run %s on macOS advises "%s"', (task, advice) => {
  expect(runWith('platform', 'darwin', 'scripts/run.mjs', task)).toMatchObject({
    status: 1,
    stdout: '',
    stderr: expect.stringContaining(advice),
  });
});

it("a Linux without Debian's tools can pack only the libraries", () => {
  vi.stubEnv('PATH', '');
  expect(() => checkSystem('package', ['--only', 'deb'])).toThrow(/lacks gcc.*Dockerfile/s);
  expect(() => checkSystem('package', ['--only', 'libraries'])).not.toThrow();
  expect(() => checkSystem('package', ['--help'])).not.toThrow();
});

it('vitest on Node 20 fails, and prints the `npm run vitest` command with the same arguments', () => {
  expect(runWith('version', 'v20.20.2', 'vitest.config.ts', 'run', '-t', 'a b')).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("npm run vitest -- run -t 'a b'"),
  });
});
