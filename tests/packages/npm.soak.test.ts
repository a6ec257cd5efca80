// Ways to install with npm that are too slow for the system tier. All use this machine's own Node.

import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { dist } from '../../scripts/setup/paths.mjs';
import { createCleanup } from '../support/cleanup.ts';
import { requires } from '../support/requires.ts';
import { createHome } from '../support/testNode.ts';
import {
  commandTimeoutMs,
  copyRepository,
  expectInstallAllocates,
  installInProject,
  runAsUser,
  withCachedTools,
} from './user.ts';

describe.skipIf(requires({ binaries: ['git', 'gcc'] }))(
  'npm',
  { timeout: commandTimeoutMs },
  () => {
    const cleanup = createCleanup();
    let [home, repository] = ['', ''];
    beforeEach(async () => {
      home = createHome(cleanup);
      repository = await copyRepository(join(home, 'repository'));
    });
    afterEach(() => cleanup.run());
    const fromGit = () => ['--allow-git=root', `git+file://${repository}`];

    it('installs from a git URL into a project with no cached tools, and builds the same plugin', async () => {
      const bin = await installInProject(join(home, 'project'), fromGit());
      await expectInstallAllocates(home, bin);
      const plugin = readFileSync(join(bin, 'hedgerow-ipam'));
      expect(plugin.equals(readFileSync(join(dist, 'bin', 'hedgerow-ipam')))).toBe(true);
      expect(existsSync(join(bin, 'node'))).toBe(false);
      const load = [process.execPath, '-p', "typeof require('hedgerow').openIpam"];
      expect(await runAsUser(join(home, 'project'), load)).toContain('function');
    });

    it('installs only the library from a git URL, and builds no plugin for it', async () => {
      const [project, cache] = [join(home, 'project'), join(home, 'cache')];
      const variables = { HEDGE_LIBRARY_ONLY: '1', HEDGE_TOOL_CACHE: cache };
      await installInProject(project, fromGit(), variables);
      expect(readdirSync(cache)).not.toContain('quickjs');
      expect(readdirSync(join(project, 'node_modules/hedgerow/dist/npm'))).toEqual(['library']);
      const load = [process.execPath, '-p', "typeof require('hedgerow').openIpam"];
      expect(await runAsUser(project, load)).toContain('function');
    });

    it('installs from a git URL without a working C compiler, and over an earlier install', async () => {
      const broken = join(home, 'broken');
      mkdirSync(broken);
      writeFileSync(join(broken, 'gcc'), '#!/bin/sh\nexit 1\n', { mode: 0o755 });
      const prefix = join(home, 'prefix');
      const script = `PATH=${broken}:$PATH npm install -g --prefix ${prefix} ${fromGit().join(' ')}`;
      await withCachedTools(home, (variables) =>
        runAsUser(home, ['sh', '-c', `${script} && ${script}`], variables),
      );
      expect(readFileSync(join(prefix, 'bin', 'hedgerow-ipam'), 'latin1')).toMatch(/^#!/);
      await expectInstallAllocates(home, join(prefix, 'bin'));
    });

    it('installs, tests and packs in a checkout, and installs all four tarballs', async () => {
      await withCachedTools(home, async (variables) => {
        const npm = (...words: string[]) => runAsUser(repository, ['npm', ...words], variables);
        await npm('install');
        await npm('install');
        expect(await npm('test', '--', 'tests/scripts/release')).toMatch(/ passed, 0 failed/);
        const libraries = ['core', 'cni', 'node-agent'].map((name) => `./packages/${name}`);
        await npm('pack', '--pack-destination', home, '.', ...libraries);
      });
      expect(await runAsUser(repository, ['git', 'status', '--porcelain'])).toBe('');
      const tarballs = readdirSync(home).filter((name) => name.endsWith('.tgz'));
      expect(tarballs).toHaveLength(4);
      const specs = tarballs.map((name) => join(home, name));
      await expectInstallAllocates(home, await installInProject(join(home, 'project'), specs));
    });
  },
);
