// What machines have before anything is installed there.

import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { installBaseSystem } from '../../scripts/package/contents/baseSystem.ts';
import type { Target } from '../../scripts/package/targets.ts';
import { findArchive } from '../../scripts/setup/apt.mjs';
import { moveIntoCache } from '../../scripts/setup/moveIntoCache.mjs';
import { mustRun, type RunResult, run } from '../support/run.ts';
import type { Substitutes } from './machine.ts';

/** Packages that were made for this machine. */
export interface BuiltPackages {
  readonly archive: string;
  readonly debian: string;
}

/** A C library, a shell, and `rm`, which scripts of packages may count on: `apt` and `tar` of this machine work on the root from outside. */
export async function createBareRoot(
  root: string,
  target: Target,
  packages: BuiltPackages,
): Promise<Substitutes> {
  mkdirSync(root);
  await installBaseSystem(root, target);
  cpSync('/bin/rm', join(root, 'usr/bin/rm'), { dereference: true });
  return {
    apt: (line) => dpkg(root, line, packages.debian),
    tar: (line) => unpack(root, line, packages.archive),
  };
}

/** Runs dpkg as apt would. It ignores dependencies, because the root has no record of installed packages. */
function dpkg(root: string, line: string, archive: string): Promise<RunResult> {
  const database = join(root, 'var/lib/dpkg');
  for (const folder of ['info', 'updates', 'triggers'])
    mkdirSync(join(database, folder), { recursive: true });
  writeFileSync(join(database, 'status'), '', { flag: 'a' });
  const [, verb = ''] = line.split(' ');
  const target = verb === 'install' ? archive : 'hedgerow';
  return run('dpkg', [`--root=${root}`, '--log=/dev/null', '--force-depends', `--${verb}`, target]);
}

/** The folder that is named is one of the machine's. */
function unpack(root: string, line: string, archive: string): Promise<RunResult> {
  const [, flags = '', , ...rest] = line.split(' ');
  const args = rest.map((word) => (word.startsWith('/') ? join(root, word) : word));
  mkdirSync(join(root, 'usr/local'), { recursive: true });
  return run('tar', [flags, archive, ...args]);
}

const suite = 'bookworm';
const cachedRoot = fileURLToPath(new URL(`../../.cache/debian-${suite}`, import.meta.url));

/** A whole Debian 12, as small as it comes, with the package where `apt install ./hedgerow_*.deb` finds it. */
export async function createDebianRoot(
  root: string,
  { debian }: Pick<BuiltPackages, 'debian'>,
): Promise<Substitutes> {
  await mustRun('cp', ['-a', await bootstrappedDebian(), root]);
  cpSync(debian, join(root, basename(debian)));
  // The machine has no internet access, and no user to answer prompts.
  const settings = 'APT::Install-Recommends "false";\nAPT::Get::Assume-Yes "true";\n';
  writeFileSync(join(root, 'etc/apt/apt.conf.d/test'), settings);
  return {};
}

/** debootstrap takes no mirror list, so it gets the list's first entry. */
function plainMirror(): string {
  const { mirror } = findArchive();
  const list = /^mirror\+file:(.*?)\/?$/.exec(mirror)?.[1];
  if (list === undefined) return mirror;
  return /^\w\S+/m.exec(readFileSync(list, 'utf8'))?.[0] ?? mirror;
}

/** Resolves to a minimal Debian 12 in the cache, which callers must copy before they change it. */
export async function bootstrappedDebian(): Promise<string> {
  if (existsSync(cachedRoot)) return cachedRoot;
  const tempDir = `${cachedRoot}.${process.pid}`;
  try {
    const args = ['--variant=minbase', suite, tempDir, plainMirror()];
    // What it mounts in there goes with the namespace, also when it fails.
    await mustRun('unshare', ['--mount', 'debootstrap', ...args], { timeoutMs: 1_800_000 });
    moveIntoCache(tempDir, cachedRoot);
    return cachedRoot;
  } finally {
    rmSync(tempDir, { recursive: true, force: true });
  }
}
