// The least of a system in which Hedgerow runs, made of Debian's files: a C library, a shell for the launcher, the `ip`
// that writes routes, `wg` for the encrypted tunnel, and `nft` and iptables for the firewall.

import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  copyFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  symlinkSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { Failure } from '../../setup/progress.mjs';
import { fetchNode } from '../../setup/tools.mjs';
import type { Target } from '../targets.ts';
import { commonLicences, type DebianFiles, debianFiles } from './debianFiles.ts';
import type { Component } from './parts.ts';

/** Programs: where Debian has them, and where they are here. */
const programs: Readonly<Record<string, string>> = {
  'usr/bin/dash': 'bin/dash',
  'usr/bin/ip': 'usr/bin/ip',
  'usr/sbin/bridge': 'usr/bin/bridge',
  'usr/bin/wg': 'usr/bin/wg',
  'usr/sbin/nft': 'usr/bin/nft',
  'usr/sbin/xtables-legacy-multi': 'usr/bin/xtables-legacy-multi',
  'usr/sbin/xtables-nft-multi': 'usr/bin/xtables-nft-multi',
};

/** Standard plugins that a network of Kubernetes needs; hosts that lack them get them from the image. */
const plugins = ['bandwidth', 'bridge', 'host-local', 'loopback', 'macvlan', 'portmap', 'ptp'];

/** Libraries that Hedgerow brings itself. */
const bundledLibraries: ReadonlySet<string> = new Set([
  'libatomic.so.1',
  'libgcc_s.so.1',
  'libstdc++.so.6',
]);

/** Lays it into `root`, an existing folder, and gives what it is made of. */
export async function installBaseSystem(
  root: string,
  target: Target,
): Promise<readonly Component[]> {
  const debian = await debianFiles(target, 'image');
  const installFile = (from: string, to: string, mode: number): void => {
    mkdirSync(dirname(join(root, to)), { recursive: true });
    copyFileSync(from, join(root, to));
    chmodSync(join(root, to), mode);
  };
  const executables = Object.keys(programs).map((path) => join(debian.root, path));
  for (const [from, to] of Object.entries(programs))
    installFile(join(debian.root, from), to, 0o755);
  symlinkSync('dash', join(root, 'bin', 'sh'));
  const extensions = installIptables(root, debian, target);
  const node = join(await fetchNode('linux', target.arch, ''), 'bin', 'node');
  for (const [name, path] of librariesOf([node, ...executables, ...extensions], debian, target))
    installFile(path, `lib/${target.triplet}/${name}`, 0o755);
  installFile(
    join(debian.root, 'usr/lib', target.triplet, loaderName(target)),
    target.loader.slice(1),
    0o755,
  );
  for (const folder of ['dev', 'etc', 'proc', 'run', 'sys', 'tmp', 'var/cache', 'var/lib'])
    mkdirSync(join(root, folder), { recursive: true });
  // Runtimes name network namespaces by the older path.
  symlinkSync('../run', join(root, 'var', 'run'));
  for (const { name, licences } of debian.parts)
    for (const licenceFile of licences)
      installFile(licenceFile, `usr/share/doc/${name}/copyright`, 0o644);
  const licenceDir = await commonLicences(target);
  for (const name of readdirSync(licenceDir))
    installFile(join(licenceDir, name), `usr/share/common-licenses/${name}`, 0o644);
  return debian.parts;
}

/**
 * Lays the commands of both iptables backends and their extensions, and returns the extensions' files. There is no
 * plain `iptables`, which makes the agent look for the backends that the host uses.
 */
function installIptables(
  root: string,
  debian: DebianFiles,
  { triplet }: Target,
): readonly string[] {
  for (const backend of ['legacy', 'nft'])
    for (const program of [`iptables-${backend}`, `ip6tables-${backend}`])
      for (const command of [program, `${program}-save`, `${program}-restore`])
        symlinkSync(`xtables-${backend}-multi`, join(root, 'usr/bin', command));
  // Listing the rules of other programs can need any extension.
  const folder = join('usr/lib', triplet, 'xtables');
  const from = join(debian.root, folder);
  cpSync(from, join(root, folder), { recursive: true, verbatimSymlinks: true });
  return readdirSync(from).map((name) => join(from, name));
}

/** Lays the standard plugins beside ours, where `hedgerow install` finds them, and gives what they are made of. */
export async function installPlugins(root: string, target: Target): Promise<readonly Component[]> {
  const debian = await debianFiles(target, 'plugins');
  for (const name of plugins) {
    const to = join(root, 'usr/lib/cni', name);
    copyFileSync(join(debian.root, 'usr/lib/cni', name), to);
    chmodSync(to, 0o755);
  }
  for (const { name, licences } of debian.parts) {
    const folder = join(root, 'usr/share/doc', name);
    mkdirSync(folder, { recursive: true });
    for (const licenceFile of licences) copyFileSync(licenceFile, join(folder, 'copyright'));
  }
  return debian.parts;
}

function loaderName({ loader }: Target): string {
  return loader.slice(loader.lastIndexOf('/') + 1);
}

/** Files of all libraries that these programs load, by name. */
function librariesOf(
  files: readonly string[],
  { root }: DebianFiles,
  { triplet }: Target,
): ReadonlyMap<string, string> {
  const found = new Map<string, string>();
  const queue = [...files];
  for (const file of queue) {
    const output = execFileSync('readelf', ['--dynamic', '--wide', file], { encoding: 'utf8' });
    for (const [, name = ''] of output.matchAll(/\(NEEDED\).*\[(.+)\]/g)) {
      if (found.has(name) || bundledLibraries.has(name)) continue;
      const path = join(root, 'usr/lib', triplet, name);
      if (!existsSync(path)) throw new Failure(`${file} needs ${name}, which no package provides`);
      found.set(name, path);
      queue.push(path);
    }
  }
  return found;
}
