// On a system where a command cannot work, it stops before it installs anything, and names a command that does.

import { spawnSync } from 'node:child_process';
import { afterEach, expect, it, vi } from 'vitest';
import { checkSystem } from '../../scripts/checkSystem.mjs';
import { root } from '../../scripts/setup/paths.mjs';

afterEach(() => vi.unstubAllEnvs());

/** Runs a script on a Node that reports another platform or version. */
function runWith(object: string, property: string, value: string, ...args: string[]) {
  const pretend = `data:text/javascript,Object.defineProperty(${object},'${property}',{value:'${value}'})`;
  const options = { cwd: root, env: { PATH: '' }, encoding: 'utf8' } as const;
  return spawnSync(process.execPath, ['--import', pretend, ...args], options);
}

it.each([
  ['demo', 'hedgerow-checkout npm run demo'],
  ['test', 'hedgerow-checkout npm run test'],
  ['test:system', 'virtual machine'],
  ['package', 'docker build --target packages'],
])('npm run %s on macOS advises "%s"', (task, advice) => {
  expect(runWith('process', 'platform', 'darwin', 'scripts/run.mjs', task)).toMatchObject({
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

it('npm test on an older Node says which one to install', () => {
  expect(runWith('process.versions', 'node', '24.9.0', 'scripts/run.mjs', 'test')).toMatchObject({
    status: 1,
    stdout: '',
    stderr: expect.stringContaining('needs Node 26 or later, and this is 24.9.0. Install Node 26.'),
  });
});
