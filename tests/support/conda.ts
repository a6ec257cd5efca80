// Programs from conda-forge, for tests that need newer ones than Debian has. Declare the need as `binaries: ['micromamba']`.

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { cachedFolder } from './cachedFolder.ts';
import { mustRun } from './run.ts';

/** The `bin` folder of an environment with these packages, such as `nomad=1.11`. The first call downloads them into .cache. */
export async function condaBin(name: string, packages: readonly string[]): Promise<string> {
  const folder = await cachedFolder(`conda-${name}`, packages, async (targetDir) => {
    const downloads = join(targetDir, 'downloads');
    const prefixFlags = ['--root-prefix', downloads, '--prefix', join(targetDir, 'env')];
    const channelFlags = ['--override-channels', '--channel', 'conda-forge'];
    await mustRun(
      'micromamba',
      ['create', '--yes', '--quiet', ...prefixFlags, ...channelFlags, ...packages],
      {
        timeoutMs: 900_000,
      },
    );
    rmSync(downloads, { recursive: true, force: true });
  });
  return join(folder, 'env', 'bin');
}
