// Directories that cannot be used: each is refused with what is wrong with it, before anything is changed.
import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { type Cleanup, createCleanup } from '../support/cleanup.ts';
import { requires } from '../support/requires.ts';
import { run } from '../support/run.ts';
import { createHome, hedgerow } from '../support/testNode.ts';

const cleanup: Cleanup = createCleanup();
afterEach(() => cleanup.run());

it('init refuses a run directory whose socket path would be too long', async () => {
  const home = createHome(cleanup);
  const state = join(home, 'state');
  const long = join(home, 'r'.repeat(110));
  const init = ['init', '--pool', 'default=10.85.0.0/24', '--state', state, '--run', long];
  const refused = await run(hedgerow, init);
  expect(refused).toMatchObject({ code: 2, stdout: '' });
  expect(refused.stderr).toMatch(/--run: is \d{3} bytes long, .* limit is 98 .*Unix socket/);
  expect([existsSync(state), existsSync(long)]).toEqual([false, false]);
});

it.skipIf(requires({ root: true, binaries: ['unshare'] }))(
  'init refuses a read-only disk',
  async () => {
    const disk = join(createHome(cleanup), 'disk');
    mkdirSync(disk);
    const script = `mount -t tmpfs -o ro tmpfs "$0" && exec "$1" init --pool default=10.85.0.0/24 --state "$0/state"`;
    const refused = await run('unshare', ['-m', 'sh', '-c', script, disk, hedgerow]);
    expect(refused).toMatchObject({ code: 1, stdout: '' });
    expect(refused.stderr).toMatch(/file system is read-only: mount it read-write/);
  },
);
