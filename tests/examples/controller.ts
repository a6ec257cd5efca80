// The WireGuard controller outside the checkout, with the packed library, and the base of its image.

import { cpSync, mkdirSync, readFileSync, realpathSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { parseEnv } from 'node:util';
import { packLibrary } from '../../scripts/package/formats/npmPackages.ts';
import { root } from '../../scripts/setup/paths.mjs';
import { openPage, type Page } from '../callers/docPage.ts';
import { runAsUser } from '../packages/user.ts';
import { mustRun } from '../support/run.ts';

export const readme: Page = openPage('../examples/wireguard-controller/README.md');

/** A copy of the example that is ready for `docker build`. */
export interface Controller {
  readonly folder: string;
  readonly token: string;
}

/** Copies the example below `home`, and prepares it as its README says. */
export async function installController(home: string): Promise<Controller> {
  const example = 'examples/wireguard-controller';
  const [folder, packages] = [join(home, example), join(home, 'dist/packages')];
  const filter = (path: string): boolean => !path.endsWith('/node_modules');
  cpSync(join(root, example), folder, { recursive: true, filter });
  mkdirSync(packages, { recursive: true });
  await packLibrary(packages);
  const script = readme.after('and create two secrets:');
  await runAsUser(folder, ['sh', '-ec', script], { npm_config_offline: 'true' });
  return { folder, token: parseEnv(readFileSync(join(folder, '.env'), 'utf8'))['API_TOKEN'] ?? '' };
}

/** Fills `folder` with this machine's Node and BusyBox. They stand in for the image `node`, which tests cannot pull. */
export async function createNodeRootfs(folder: string): Promise<void> {
  const { stdout } = await mustRun('ldd', [process.execPath]);
  for (const file of [...(stdout.match(/\/\S+/g) ?? []), '/bin/busybox'])
    cpSync(realpathSync(file), join(folder, file));
  cpSync(process.execPath, join(folder, 'bin/node'));
  for (const name of ['sh', 'mkdir', 'chown']) symlinkSync('busybox', join(folder, 'bin', name));
}
