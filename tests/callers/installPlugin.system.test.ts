// Installing the plugin is atomic, and leaves no temporary file.

import {
  copyFileSync,
  linkSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { type Cleanup, createCleanup } from '../support/cleanup.ts';
import { type RunResult, run } from '../support/run.ts';
import { createHome, hedgerow, hedgerowIpam } from '../support/testNode.ts';

const script = fileURLToPath(new URL('../../scripts/installPlugin.mjs', import.meta.url));

let cleanup: Cleanup;
let home: string;
beforeEach(() => {
  cleanup = createCleanup();
  home = createHome(cleanup);
});
afterEach(() => cleanup.run());

/** As npm runs it for a user who stands in `home`. */
function install(...args: readonly string[]): Promise<RunResult> {
  return run(process.execPath, [script, ...args], { env: { INIT_CWD: home } });
}

it('install-plugin atomically replaces the old plugin with one that all users can run', async () => {
  mkdirSync(join(home, 'bin'));
  const target = join(home, 'bin', 'hedgerow-ipam');
  writeFileSync(target, 'old', { mode: 0o600 });
  linkSync(target, join(home, 'running'));
  const ran = await install('bin');
  expect(ran).toMatchObject({ code: 0, stdout: `installed ${target}\n` });
  expect(readdirSync(join(home, 'bin'))).toEqual(['hedgerow-ipam']);
  expect(statSync(target).mode & 0o777).toBe(0o755);
  expect(readFileSync(target).equals(readFileSync(hedgerowIpam))).toBe(true);
  expect(readFileSync(join(home, 'running'), 'utf8')).toBe('old');
});

it('install-plugin changes nothing when it fails', async () => {
  mkdirSync(join(home, 'hedgerow-ipam', 'in the way'), { recursive: true });
  const ran = await install('.');
  expect(ran.code).toBe(1);
  expect(ran.stderr).toContain('was not changed');
  expect(readdirSync(home)).toEqual(['hedgerow-ipam']);
});

it('install-plugin requires exactly one existing directory', async () => {
  const ran = await install('opt/cni/bin');
  expect(ran.code).toBe(1);
  expect(ran.stderr).toContain(`There is no directory ${home}/opt/cni/bin`);
  expect(readdirSync(home)).toEqual([]);
  for (const args of [[], ['a', 'b']]) {
    expect(await install(...args)).toMatchObject({ code: 2, stdout: '' });
  }
});

it('`hedgerow install` installs a network with the plugin, and `uninstall` removes both', async () => {
  const [bin, conf] = [join(home, 'bin'), join(home, 'net.d')];
  for (const folder of [bin, conf]) mkdirSync(folder);
  const file = join(home, '10-pods.conflist');
  const places = ['--bin-dir', bin, '--conf-dir', conf, '--conf', file];
  writeFileSync(file, '{ "name": "pods", }');
  const refused = await run(hedgerow, ['install', ...places]);
  expect(refused).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('Nothing was changed'),
  });
  expect([readdirSync(bin), readdirSync(conf)]).toEqual([[], []]);
  const plugins = [{ type: 'ptp', ipam: { type: 'hedgerow-ipam' } }];
  writeFileSync(file, JSON.stringify({ cniVersion: '1.0.0', name: 'pods', plugins }));
  // Run it twice, because it may be repeated at each boot.
  for (let time = 0; time < 2; time += 1)
    expect(await run(hedgerow, ['install', ...places])).toMatchObject({ code: 0 });
  expect([readdirSync(bin), readdirSync(conf)]).toEqual([['hedgerow-ipam'], ['10-pods.conflist']]);
  expect(statSync(join(conf, '10-pods.conflist')).mode & 0o777).toBe(0o644);
  const other = join(conf, '20-other.conflist');
  copyFileSync(join(conf, '10-pods.conflist'), other);
  const kept = await run(hedgerow, [
    'uninstall',
    '--bin-dir',
    bin,
    '--conf-dir',
    conf,
    '--conf',
    other,
  ]);
  expect(kept).toMatchObject({
    code: 0,
    stderr: expect.stringMatching(/^kept .*10-pods.* needs it/),
  });
  expect([readdirSync(bin), readdirSync(conf)]).toEqual([['hedgerow-ipam'], ['10-pods.conflist']]);
  for (let time = 0; time < 2; time += 1)
    expect(await run(hedgerow, ['uninstall', ...places])).toMatchObject({ code: 0 });
  expect([readdirSync(bin), readdirSync(conf)]).toEqual([[], []]);
});
