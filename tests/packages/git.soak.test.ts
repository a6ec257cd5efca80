// `npm install -g GIT_URL` with this machine's own Node. It builds the commit in another directory, so it also shows that the
// programs are reproducible. npm.soak.test.ts has the other ways to install.

import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { dist } from '../../scripts/setup/paths.mjs';
import { createCleanup } from '../support/cleanup.ts';
import { requires } from '../support/requires.ts';
import { createHome } from '../support/testNode.ts';
import {
  commandTimeoutMs,
  copyRepository,
  expectInstallAllocates,
  runAsUser,
  withCachedTools,
} from './user.ts';

describe.skipIf(requires({ binaries: ['git', 'gcc'] }))('a global install from a git URL', () => {
  const cleanup = createCleanup();
  afterAll(() => cleanup.run());
  let [home, prefix] = ['', ''];
  beforeAll(async () => {
    home = createHome(cleanup);
    prefix = join(home, 'prefix');
    const url = `git+file://${await copyRepository(join(home, 'repository'))}`;
    const install = [
      'npm',
      'install',
      '--global',
      '--allow-git=root',
      '--prefer-offline',
      '--prefix',
      prefix,
      url,
    ];
    await withCachedTools(home, (variables) => runAsUser(home, install, variables));
  }, commandTimeoutMs);

  it('runs an agent and allocates an address, and keeps a code cache', async () => {
    await expectInstallAllocates(home, join(prefix, 'bin'));
    const cache = join(prefix, 'lib/node_modules/hedgerow/dist/npm/lib/cache');
    expect(readdirSync(cache)).toContain('agent.v8');
  });

  it.each([
    'bin/hedgerow-ipam',
    'bin/hedgerow-netavark',
    'lib/hedgerow.mjs',
    'lib/hedgerow.bundle.js',
    'lib/hedgerow-docker.mjs',
  ])('has the same %s as the build in this checkout', (path) => {
    const sumIn = (folder: string) =>
      createHash('sha256')
        .update(readFileSync(join(folder, path)))
        .digest('hex');
    expect(sumIn(join(prefix, 'lib/node_modules/hedgerow/dist/npm'))).toBe(sumIn(dist));
  });
});
