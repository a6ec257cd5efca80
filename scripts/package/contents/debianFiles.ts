// Files of Debian that go along: the libraries of its compiler that Node needs, and for the image a C library, a shell, the
// `ip` that writes routes, `wg`, `nft`, iptables, and the standard CNI plugins. Fetched once for each processor.

import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { openApt } from '../../setup/apt.mjs';
import { moveIntoCache } from '../../setup/moveIntoCache.mjs';
import { cache } from '../../setup/paths.mjs';
import { runQuietly, step } from '../../setup/progress.mjs';
import type { Target } from '../targets.ts';
import type { Component } from './parts.ts';

/** Packages whose files Node needs beside a C library. */
const runtimePackages: readonly string[] = ['libatomic1', 'libgcc-s1', 'libstdc++6'];

/** Packages of the image. The libraries after `iproute2`, `nftables` and `iptables` are what those are linked with. */
const imagePackages: readonly string[] = [
  'libc6',
  'dash',
  'wireguard-tools',
  'iproute2',
  'libbpf1',
  'libbsd0',
  'libcap2',
  'libelf1t64',
  'libmd0',
  'libmnl0',
  'libpcre2-8-0',
  'libselinux1',
  'libzstd1',
  'zlib1g',
  'nftables',
  'libedit2',
  'libgmp10',
  'libjansson4',
  'libnftables1',
  'libnftnl11',
  'libtinfo6',
  'libxtables12',
  'iptables',
  'libip4tc2',
  'libip6tc2',
  'libnetfilter-conntrack3',
  'libnfnetlink0',
];

/** Packages of one release of Debian. */
interface PackageSet {
  readonly suite: string;
  readonly packages: readonly string[];
  /** Has the licence of others, and is no part itself. */
  readonly licences?: string;
}

/** What is kept together. */
const packageSets = {
  // These run with the host's C library, so an older release suits more hosts.
  runtime: { suite: 'bookworm', packages: runtimePackages, licences: 'gcc-12-base' },
  // The nft of bookworm crashes on a node where nft 1.1.2 or later has written a named set.
  image: { suite: 'trixie', packages: imagePackages },
  // The first release whose plugins know CNI 1.1.0. They run on hosts, with a C library of 2.34 or later.
  plugins: { suite: 'forky', packages: ['containernetworking-plugins'] },
  texts: { suite: 'bookworm', packages: ['base-files'] },
} as const satisfies Readonly<Record<string, PackageSet>>;

/** A part as the cache stores it: without paths, so that the cache can be moved. */
type CachedComponent = Omit<Component, 'licences'>;

/** Part of a cached folder's name. Raise it when `CachedComponent` changes. */
const cacheFormat = 2;

/** Unpacked packages. */
export interface DebianFiles {
  /** All of them in one tree. */
  readonly root: string;
  readonly parts: readonly Component[];
}

/** Fetches and unpacks them, unless that was done before. Throws a Failure that says why not. */
export async function debianFiles(
  { debian }: Target,
  name: keyof typeof packageSets,
): Promise<DebianFiles> {
  const packageSet: PackageSet = packageSets[name];
  const hash = createHash('sha256').update(packageSet.packages.join()).digest('hex').slice(0, 8);
  const folder = join(cache, 'package', `${packageSet.suite}-${debian}-${hash}-${cacheFormat}`);
  if (!existsSync(folder)) {
    const [first] = packageSet.packages;
    await step(`fetching ${first} and related packages for ${debian} from Debian`, () =>
      fetchFiles(packageSet, debian, folder),
    );
  }
  const root = join(folder, 'root');
  const listed: readonly CachedComponent[] = JSON.parse(
    readFileSync(join(folder, 'parts.json'), 'utf8'),
  );
  const licenceOf = ({ name }: CachedComponent): string =>
    join(root, 'usr/share/doc', name, 'copyright');
  return { root, parts: listed.map((part) => ({ ...part, licences: [licenceOf(part)] })) };
}

/** The folder with the full texts of the GPL and other licences, to which Debian's copyright files only refer. */
export async function commonLicences(target: Target): Promise<string> {
  return join((await debianFiles(target, 'texts')).root, 'usr/share/common-licenses');
}

async function fetchFiles(
  { suite, packages, licences = '' }: PackageSet,
  arch: string,
  folder: string,
): Promise<void> {
  const tempDir = `${folder}.${process.pid}`;
  const root = join(tempDir, 'root');
  const download = join(tempDir, 'download');
  try {
    const apt = await openApt(download, { type: 'deb', suite, arch });
    await apt('download', ...packages, ...(licences === '' ? [] : [licences]));
    mkdirSync(root, { recursive: true });
    const archives = readdirSync(download).filter((name) => name.endsWith('.deb'));
    const parts: CachedComponent[] = [];
    for (const archive of archives.sort()) {
      const path = join(download, archive);
      await runQuietly('dpkg-deb', ['--extract', path, root]);
      if (licences === '' || !archive.startsWith(licences)) parts.push(describe(path, arch));
    }
    writeFileSync(join(tempDir, 'parts.json'), JSON.stringify(parts));
    rmSync(download, { recursive: true });
    moveIntoCache(tempDir, folder);
  } finally {
    rmSync(tempDir, { recursive: true, force: true });
  }
}

function describe(archive: string, arch: string): CachedComponent {
  const fieldOf = (field: string): string =>
    execFileSync('dpkg-deb', ['--show', `--showformat=\${${field}}`, archive], {
      encoding: 'utf8',
    }).trim();
  const [name, version] = [fieldOf('Package'), fieldOf('Version')];
  return {
    name,
    version,
    source: { name: fieldOf('source:Package'), version: fieldOf('source:Version') },
    purl: `pkg:deb/debian/${encodeURIComponent(name)}@${encodeURIComponent(version)}?arch=${arch}`,
  };
}
