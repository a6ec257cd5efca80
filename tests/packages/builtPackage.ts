// The Debian package that tests install on bare hosts. Test files share it, and it is packed again only after a change.

import { globSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { makePackages } from '../../scripts/package/makePackages.ts';
import { targets } from '../../scripts/package/targets.ts';
import { filesBelow, fingerprint, whenChanged } from '../../scripts/setup/fingerprint.mjs';
import { dist } from '../../scripts/setup/paths.mjs';
import { takeTurn } from '../support/madeOnce.ts';

/** The plugin's version contains a hash of the sources of all programs. */
const inputs = ['dist/bin/hedgerow-ipam', 'scripts/package', 'docs'];

/** Resolves to the file that TEST_DEB names, or else to a package of the last `npm run build`. */
export async function builtPackage(): Promise<string> {
  const given = process.env['TEST_DEB'];
  if (given !== undefined) return resolve(given);
  const out = join(dist, 'test-package');
  const turn = await takeTurn(out);
  try {
    const step = {
      stamp: join(out, 'inputs'),
      print: fingerprint(filesBelow(inputs)),
      outputs: [],
    };
    await whenChanged(step, async () => {
      rmSync(out, { recursive: true, force: true });
      const own = targets.filter(({ arch }) => arch === process.arch);
      await makePackages({ only: ['deb'], targets: own, compression: 0, out });
    });
    return globSync(join(out, '*.deb'))[0] as string;
  } finally {
    turn.close();
  }
}
