/** Installs the standard CNI plugins that the image bundles, if they can run on the host. */
import { existsSync, lstatSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ok, type Result, refuse } from '@hedgerow/core';
import { hostPath, linkAt } from './hostPath.ts';
import { placeFile } from './placeFile.ts';

/** Where the plugins go. */
interface Host {
  readonly binDir: string;
  /** The host's root directory; undefined if this process cannot see it. */
  readonly root: string | undefined;
  /** The plugins that the network names. */
  readonly needed: readonly string[];
}

/** The paths that were written, and the warnings. */
interface Placed {
  readonly files: readonly string[];
  readonly warnings: readonly string[];
}

const triplet = `${process.arch === 'arm64' ? 'aarch64' : 'x86_64'}-linux-gnu`;
const libraryDirs = [`lib/${triplet}`, 'lib64', 'lib'].flatMap((dir) => [`usr/${dir}`, dir]);

/**
 * Copies the plugins beside `own` that the directory lacks. Leaves out those that need a newer glibc than the host has, and
 * refuses, before any change, if the network needs one of them. Code: `install`.
 */
export function placeStandard(own: string, { binDir, root, needed }: Host): Result<Placed> {
  const bundled = readdirSync(dirname(own)).filter((name) => !name.startsWith('hedgerow'));
  const lacking = bundled
    .filter((name) => !hasPlugin(binDir, name))
    .map((name) => {
      const contents = readFileSync(join(dirname(own), name));
      return { name, contents, glibc: newestGlibc(contents) };
    });
  const most = Math.max(0, ...lacking.map(({ glibc }) => glibc));
  const has = most === 0 || root === undefined ? undefined : glibcIn(root);
  const unfit = lacking.filter(({ glibc }) => glibc > (has ?? most)).map(({ name }) => name);
  const warnings = bundled.flatMap((name) => brokenLink(join(binDir, name), root) ?? []);
  if (unfit.length > 0) {
    const why = `the bundled plugins ${unfit.join(', ')} need glibc 2.${most}, and this host has ${has ? `2.${has}` : 'no glibc'}`;
    const todo =
      "Install the standard CNI plugins of your distribution, or the static ones of the containernetworking/plugins project, in the host's plugin directory";
    if (unfit.some((name) => needed.includes(name)))
      return refuse('install', `The network cannot work: ${why}. ${todo}. Nothing was changed.`);
    warnings.push(`${why}, so they were not installed. ${todo} if a runtime or network needs them`);
  } else if (most > 0 && has === undefined) {
    warnings.push(
      `the bundled plugins need glibc 2.${most} on the host, whose files are not visible here. Pass a readable --host-root to check this`,
    );
  }
  const files: string[] = [];
  for (const { name, contents } of lacking.filter(({ name }) => !unfit.includes(name))) {
    const target = join(binDir, name);
    const done = placeFile(target, contents, 0o755);
    if (!done.ok) return done;
    files.push(target);
  }
  return ok({ files, warnings });
}

/** A link counts wherever it leads: k3s links its plugins to a directory that a container does not see. */
export function hasPlugin(binDir: string, name: string): boolean {
  return lstatSync(join(binDir, name), { throwIfNoEntry: false }) !== undefined;
}

/** The warning about a link whose target the host lacks. A relative link cannot be checked: its directory has another path there. */
function brokenLink(path: string, root: string | undefined): string | undefined {
  const target = linkAt(path);
  if (root === undefined || !target?.startsWith('/') || existsSync(hostPath(root, target)))
    return undefined;
  return `${path} links to ${target}, which was not found on the host. To get the bundled plugin, remove the link and install again`;
}

/** The minor version of the glibc under `root`: 0 if there is none, undefined if `root` shows no system. */
function glibcIn(root: string): number | undefined {
  if (!libraryDirs.some((dir) => existsSync(hostPath(root, dir)))) return undefined;
  const found = libraryDirs.map((dir) => hostPath(root, `${dir}/libc.so.6`)).find(existsSync);
  return found === undefined ? 0 : newestGlibc(readFileSync(found));
}

/** The highest N among the symbol versions `GLIBC_2.N`, which a program requires and the library defines; 0 for a static program. */
function newestGlibc(file: Buffer): number {
  const versions = file.toString('latin1').matchAll(/\0GLIBC_2\.(\d+)(?=[.\0])/g);
  return Math.max(0, ...Array.from(versions, ([, minor]) => Number(minor)));
}
