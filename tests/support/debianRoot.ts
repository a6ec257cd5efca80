// A tree of another Debian for a private host: packages of its suite, unpacked and not configured. That takes a tenth of what
// debootstrap does, and is enough for programs that run with the defaults they bring. Made once, in .cache.
// Each package is downloaded and unpacked once. Roots consist of hard links to its files, so a further root takes seconds.

import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { reopenApt } from '../../scripts/setup/apt.mjs';
import { cache } from '../../scripts/setup/paths.mjs';
import { acquireLock } from './cachedFolder.ts';
import { mustRun } from './run.ts';

/** The root with these packages and all that they need. Needs root, `dpkg-deb` and a mirror. */
export async function debianRoot(suite: string, packages: readonly string[]): Promise<string> {
  const fingerprint = createHash('sha256').update(packages.join()).digest('hex').slice(0, 8);
  const cachedRoot = join(cache, `debian-${suite}-${fingerprint}`);
  if (existsSync(cachedRoot)) return cachedRoot;
  const store = join(cache, `debian-${suite}-packages`);
  const lock = await acquireLock(store);
  try {
    if (existsSync(cachedRoot)) return cachedRoot;
    const unpacked = await unpackMissing(store, suite, packages);
    const root = emptyFolder(join(store, 'root'));
    for (const folder of unpacked)
      await mustRun('cp', ['--archive', '--link', '--remove-destination', `${folder}/.`, root]);
    configure(root);
    renameSync(root, cachedRoot);
    return cachedRoot;
  } finally {
    lock.close();
  }
}

/** Adds the packages and their dependencies to the store. Resolves to the folder of each. */
async function unpackMissing(
  store: string,
  suite: string,
  packages: readonly string[],
): Promise<readonly string[]> {
  const downloads = join(store, 'apt');
  const apt = await reopenApt(downloads, { type: 'deb', suite, arch: undefined });
  const flags = ['--print-uris', '--no-install-recommends', '--yes'];
  const plan: string = await apt('install', ...flags, '?essential', ...packages);
  const archives = plan.match(/(?<=^'\S+' )\S+\.deb/gm);
  if (archives === null) throw new Error(`apt-get names no package to download:\n${plan}`);
  const missing = archives.filter((archive) => !existsSync(join(store, archive)));
  if (missing.length > 0) await apt('download', ...missing.map(nameAndVersion));
  for (const archive of missing) {
    const tempDir = emptyFolder(join(store, 'unpacking'));
    await mustRun('dpkg-deb', ['--extract', join(downloads, archive), tempDir]);
    renameSync(tempDir, join(store, archive));
    rmSync(join(downloads, archive));
  }
  return archives.map((archive) => join(store, archive));
}

function nameAndVersion(archive: string): string {
  const [name, version] = decodeURIComponent(archive).split('_');
  return `${name}=${version}`;
}

function emptyFolder(path: string): string {
  rmSync(path, { recursive: true, force: true });
  mkdirSync(path);
  return path;
}

/** Does the work of the packages' install scripts, as far as the tests need it. */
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
