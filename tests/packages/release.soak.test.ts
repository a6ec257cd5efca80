// `npm run release` in a copy of the repository, and a second build of its tag in another directory.

import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { requires } from '../support/requires.ts';
import { createHome } from '../support/testNode.ts';
import { commandTimeoutMs, copyRepository, runAsUser, tryAsUser, withCachedTools } from './user.ts';

const binaries = ['git', 'gcc', 'dpkg-deb', 'readelf'];
const options = ['--arch', process.arch, '--compression', '1'];

describe.skipIf(requires({ binaries }))('a release', { timeout: commandTimeoutMs }, () => {
  const cleanup = createCleanup();
  afterAll(() => cleanup.run());
  let [home, repository] = ['', ''];
  const git = (...words: string[]) => runAsUser(repository, ['git', ...words]);
  const release = (...words: string[]) =>
    withCachedTools(home, (variables) =>
      tryAsUser(repository, ['npm', 'run', 'release', '--', ...words], variables),
    );
  beforeAll(async () => {
    home = createHome(cleanup);
    repository = await copyRepository(join(home, 'repository'));
    // The other entries stay, because a release refuses a break that they do not announce.
    const changelog = join(repository, 'CHANGELOG.md');
    const entries = readFileSync(changelog, 'utf8');
    writeFileSync(changelog, entries.replace('## Unreleased\n', '$&\n- Routes.\n'));
    await git('commit', '--all', '--message', 'Describe a change');
  });

  it('refuses uncommitted changes and keeps them', async () => {
    appendFileSync(join(repository, 'README.md'), 'More.\n');
    const refused = await release('90.1.2');
    expect(refused).toMatchObject({ code: 1, stderr: expect.stringContaining('uncommitted') });
    expect(await git('status', '--porcelain')).toBe(' M README.md\n');
    await git('restore', 'README.md');
  });

  it('restores the tree when a step fails', async () => {
    const failed = await release('90.1.2', '--only', 'rpm');
    expect(failed).toMatchObject({ code: 1, stderr: expect.stringContaining('"rpm"') });
    expect(await git('status', '--porcelain')).toBe('');
    expect(await git('tag')).toBe('');
  });

  it('tags the new version, and makes packages that another directory reproduces', async () => {
    const released = await release('90.1.2', ...options);
    expect(released.code, released.stderr).toBe(0);
    expect(await git('describe', '--dirty')).toBe('v90.1.2\n');
    expect(await git('show', 'HEAD:CHANGELOG.md')).toMatch(/^## 90\.1\.2 \(.*\)\n\n- Routes\.$/m);
    const checked = await runAsUser(join(repository, 'dist/packages'), [
      'sha256sum',
      '-c',
      'SHA256SUMS',
    ]);
    expect(checked.match(/^hedgerow.*90\.1\.2.*: OK$/gm)).toHaveLength(8);
    const plugin = await tryAsUser(repository, ['dist/bin/hedgerow-ipam']);
    expect(plugin.stderr).toContain('v90.1.2\n');

    const other = join(home, 'another', 'directory');
    await git('clone', '--branch', 'v90.1.2', repository, other);
    await withCachedTools(home, async (variables) => {
      await runAsUser(other, ['npm', 'run', 'package', '--', ...options], variables);
      expect(await runAsUser(other, ['dist/bin/hedgerow', '--version'])).toBe('90.1.2\n');
    });
    const sumsIn = (top: string) => readFileSync(join(top, 'dist/packages/SHA256SUMS'), 'utf8');
    expect(sumsIn(other)).toBe(sumsIn(repository));
  });
});
