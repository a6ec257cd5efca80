// The Debian package that tests install on bare hosts. Test files share it, and it is packed again only after a change.

import { existsSync, globSync, mkdirSync, rmSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { targets } from '../../scripts/package/targets.ts';
import { filesBelow, fingerprint, whenChanged } from '../../scripts/setup/fingerprint.mjs';
import { cache, dist } from '../../scripts/setup/paths.mjs';
import { acquireLock } from '../support/cachedFolder.ts';
import { releaseBuild } from '../support/releases.ts';
import { mustRun } from '../support/run.ts';

/** The plugin's version contains a hash of the sources of all programs. */
const inputs = ['dist/bin/hedgerow-ipam', 'scripts/package', 'docs'];

/** Resolves to the file that TEST_DEB names, or else to a package of the last `npm run build`. */
export async function builtPackage(): Promise<string> {
  const configuredPath = process.env['TEST_DEB'];
  if (configuredPath !== undefined) return resolve(configuredPath);
  const out = join(dist, 'test-package');
  const lock = await acquireLock(out);
  try {
    const step = {
      stamp: join(out, 'inputs'),
      print: fingerprint(filesBelow(inputs)),
      outputs: [],
    };
    await whenChanged(step, async () => {
      rmSync(out, { recursive: true, force: true });
      const nativeTargets = targets.filter(({ arch }) => arch === process.arch);
      // This loads most of the command line, which only the first caller needs.
      const { makePackages } = await import('../../scripts/package/makePackages.ts');
      await makePackages({ only: ['deb'], targets: nativeTargets, compression: 0, out });
    });
    return globSync(join(out, '*.deb'))[0] as string;
  } finally {
    lock.close();
  }
}

/** Resolves to the package of an earlier release, which that release's own scripts pack once. */
export async function releasePackage(commit: string): Promise<string> {
  const { tree } = await releaseBuild(commit);
  const out = join(tree, 'dist/packages');
  const findPackage = (): string | undefined => globSync(join(out, '*.deb'))[0];
  const lock = await acquireLock(out);
  try {
    if (findPackage() === undefined) await packRelease(tree);
    return findPackage() as string;
  } finally {
    lock.close();
  }
}

async function packRelease(tree: string): Promise<void> {
  // Share the downloads from Debian with this tree.
  const [downloads, link] = [join(cache, 'package'), join(tree, '.cache/package')];
  mkdirSync(downloads, { recursive: true });
  if (!existsSync(link)) symlinkSync(downloads, link);
  const script = ['--conditions=hedgerow-source', join(tree, 'scripts/package/main.ts')];
  const options = ['--only=deb', `--arch=${process.arch}`, '--compression=0'];
  await mustRun(process.execPath, [...script, ...options], { timeoutMs: 600_000 });
}
