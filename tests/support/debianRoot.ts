// A tree of another Debian for a private host: packages of its suite, unpacked and not configured. That takes a tenth of what
// debootstrap does, and is enough for programs that run with the defaults they bring. Made once, in .cache.

import { createHash } from 'node:crypto';
import {
  existsSync,
  globSync,
  mkdirSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { openApt } from '../../scripts/setup/apt.mjs';
import { cache } from '../../scripts/setup/paths.mjs';
import { takeTurn } from './madeOnce.ts';
import { mustRun } from './run.ts';

/** The root with these packages and all that they need. Needs root, `dpkg-deb` and a mirror. */
export async function debianRoot(suite: string, packages: readonly string[]): Promise<string> {
  const print = createHash('sha256').update(packages.join()).digest('hex').slice(0, 8);
  const kept = join(cache, `debian-${suite}-${print}`);
  if (existsSync(kept)) return kept;
  const turn = await takeTurn(kept);
  const aside = `${kept}.${process.pid}`;
  try {
    if (existsSync(kept)) return kept;
    const root = join(aside, 'root');
    mkdirSync(root, { recursive: true });
    for (const archive of await download(join(aside, 'apt'), suite, packages))
      await mustRun('dpkg-deb', ['--extract', archive, root]);
    configure(root);
    renameSync(root, kept);
    return kept;
  } finally {
    rmSync(aside, { recursive: true, force: true });
    turn.close();
  }
}

async function download(
  folder: string,
  suite: string,
  packages: readonly string[],
): Promise<readonly string[]> {
  const apt = await openApt(folder, { type: 'deb', suite, arch: undefined });
  // For a machine on which nothing is installed, whatever this one has.
  const status = join(folder, 'status');
  writeFileSync(status, '');
  const how = ['--download-only', '--no-install-recommends', '--yes'];
  const what = ['?essential', ...packages];
  await apt('install', ...how, '-o', `Dir::State::status=${status}`, ...what);
  return globSync('**/*.deb', { cwd: folder }).map((path) => join(folder, path));
}

/** What the scripts of packages would have done, as far as anybody here needs it. */
function configure(root: string): void {
  writeFileSync(join(root, 'etc/passwd'), 'root:x:0:0:root:/root:/bin/sh\n');
  writeFileSync(join(root, 'etc/group'), 'root:x:0:\n');
  writeFileSync(join(root, 'etc/hosts'), '127.0.0.1 localhost\n');
  rmSync(join(root, 'var/run'), { recursive: true, force: true });
  symlinkSync('/run', join(root, 'var/run'));
  for (const name of ['iptables', 'ip6tables']) {
    const path = join(root, 'usr/sbin', name);
    if (!existsSync(path)) symlinkSync(`${name}-nft`, path);
  }
}
