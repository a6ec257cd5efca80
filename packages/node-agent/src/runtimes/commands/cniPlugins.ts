/** The host's CNI plugins and networks, for `install` and `uninstall`. Bundled plugins are installed only if they can run on the host. */
import { spawnSync } from 'node:child_process';
import { existsSync, lstatSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { ok, type Result, refuse } from '@hedgerow/core';
import { installFile } from '../../cli/installFile.ts';
import { listDirectory } from '../../support/files.ts';
import { readInputText } from '../../support/inputFile.ts';

/** The host on which CNI plugins are installed. */
interface InstallHost {
  readonly binDir: string;
  /** The host's root directory; undefined if this process cannot see it. */
  readonly root: string | undefined;
  /** The plugins that the network names. */
  readonly neededPlugins: readonly string[];
}

/** The paths that were written, and the warnings. */
interface InstallResult {
  readonly files: readonly string[];
  readonly warnings: readonly string[];
}

const multiarchTriplet = `${process.arch === 'arm64' ? 'aarch64' : 'x86_64'}-linux-gnu`;
const libraryDirs = [`lib/${multiarchTriplet}`, 'lib64', 'lib'].flatMap((dir) => [
  `usr/${dir}`,
  dir,
]);

/**
 * Copies the bundled standard CNI plugins that `binDir` lacks. They lie beside `ipamPluginPath`, the path of hedgerow-ipam. It
 * skips plugins that need a newer glibc than the host has. If the network needs such a plugin, it refuses and changes
 * nothing. Code: `install`.
 */
export function installStandardPlugins(
  ipamPluginPath: string,
  { binDir, root, neededPlugins }: InstallHost,
): Result<InstallResult> {
  const bundledPlugins = readdirSync(dirname(ipamPluginPath)).filter(
    (name) => !name.startsWith('hedgerow'),
  );
  const missingPlugins = bundledPlugins
    .filter((name) => !hasPlugin(binDir, name))
    .map((name) => {
      const contents = readFileSync(join(dirname(ipamPluginPath), name));
      return { name, contents, glibc: newestGlibc(contents) };
    });
  const neededGlibc = Math.max(0, ...missingPlugins.map(({ glibc }) => glibc));
  const hostGlibc = neededGlibc === 0 || root === undefined ? undefined : hostGlibcVersion(root);
  const incompatible = missingPlugins
    .filter(({ glibc }) => glibc > (hostGlibc ?? neededGlibc))
    .map(({ name }) => name);
  const warnings = bundledPlugins.flatMap(
    (name) => brokenLinkWarning(join(binDir, name), root) ?? [],
  );
  if (incompatible.length > 0) {
    const why = `the bundled plugins ${incompatible.join(', ')} need glibc 2.${neededGlibc}, and this host has ${hostGlibc ? `2.${hostGlibc}` : 'no glibc'}`;
    const advice =
      "Install the standard CNI plugins of your distribution, or the static ones of the containernetworking/plugins project, in the host's plugin directory";
    if (incompatible.some((name) => neededPlugins.includes(name)))
      return refuse('install', `The network cannot work: ${why}. ${advice}. Nothing was changed.`);
    warnings.push(
      `${why}, so they were not installed. ${advice} if a runtime or network needs them`,
    );
  } else if (neededGlibc > 0 && hostGlibc === undefined) {
    warnings.push(
      `the bundled plugins need glibc 2.${neededGlibc} on the host, whose files are not visible here. Pass a readable --host-root to check this`,
    );
  }
  const files: string[] = [];
  for (const { name, contents } of missingPlugins.filter(
    ({ name }) => !incompatible.includes(name),
  )) {
    const target = join(binDir, name);
    const done = installFile(target, contents, 0o755);
    if (!done.ok) return done;
    files.push(target);
  }
  return ok({ files, warnings });
}

/**
 * True if `binDir` has the plugin. Even a broken link counts, because k3s links its plugins to a directory that a
 * container does not see.
 */
function hasPlugin(binDir: string, name: string): boolean {
  return lstatSync(join(binDir, name), { throwIfNoEntry: false }) !== undefined;
}

/**
 * Returns a warning if `path` is a link whose target the host lacks. A relative link is not checked, because its
 * directory has another path on the host than in this container.
 */
function brokenLinkWarning(path: string, root: string | undefined): string | undefined {
  const target = linkTarget(path);
  if (root === undefined || !target?.startsWith('/') || existsSync(hostPath(root, target)))
    return undefined;
  return `${path} links to ${target}, which was not found on the host. To get the bundled plugin, remove the link and install again`;
}

/** The minor version of the glibc under `root`: 0 if there is none, undefined if `root` shows no system. */
function hostGlibcVersion(root: string): number | undefined {
  if (!libraryDirs.some((dir) => existsSync(hostPath(root, dir)))) return undefined;
  const found = libraryDirs.map((dir) => hostPath(root, `${dir}/libc.so.6`)).find(existsSync);
  return found === undefined ? 0 : newestGlibc(readFileSync(found));
}

/** The highest N among the symbol versions `GLIBC_2.N`, which a program requires and the library defines; 0 for a static program. */
function newestGlibc(file: Buffer): number {
  const versions = file.toString('latin1').matchAll(/\0GLIBC_2\.(\d+)(?=[.\0])/g);
  return Math.max(0, ...Array.from(versions, ([, minor]) => Number(minor)));
}

/** The most symbolic links that Linux follows in one path. */
const maxSymlinks = 40;

/**
 * Resolves a path of the host from a container that sees the host's root directory at `root`. It follows links itself,
 * because the kernel would follow an absolute link into the container's own files.
 */
function hostPath(root: string, path: string): string {
  const names = path.split('/');
  let [current, links] = ['/', 0];
  for (let name = names.shift(); name !== undefined; name = names.shift()) {
    const next = resolve(current, name);
    const target = next !== '/' && links < maxSymlinks ? linkTarget(join(root, next)) : undefined;
    if (target === undefined) current = next;
    else {
      links += 1;
      if (target.startsWith('/')) current = '/';
      names.unshift(...target.split('/'));
    }
  }
  return join(root, current);
}

/** The target of a symbolic link; undefined for any other path. */
function linkTarget(path: string): string | undefined {
  try {
    return readlinkSync(path);
  } catch {
    return undefined;
  }
}

/**
 * The newest CNI version that every runtime accepts. libcni 1.1 (containerd 1.6 and 1.7) rejects newer results, and
 * ignores `cniVersions`. Later releases of libcni use the newest version listed there.
 */
const portableCniVersion = '1.0.0';

interface Plugin {
  readonly type?: unknown;
  readonly ipam?: { readonly type?: unknown };
}

interface Network extends Plugin {
  readonly cniVersion?: unknown;
  readonly cniVersions?: unknown;
  readonly plugins?: readonly (Plugin | null)[];
}

/** The CNI network file to install, and warnings about its CNI versions. */
interface CompatibleNetwork {
  readonly contents: Uint8Array;
  readonly warnings: readonly string[];
}

/** The programs that a network file names. The file must hold a JSON object. */
export function pluginsOf(contents: Uint8Array): readonly string[] {
  const network = parse(contents);
  const plugins = Array.isArray(network.plugins) ? network.plugins : [network];
  const types = plugins.flatMap((plugin) => [plugin?.type, plugin?.ipam?.type]);
  return [...new Set(types.filter((type) => typeof type === 'string'))];
}

/**
 * Limits a network file to the CNI versions that its plugins in `binDir` and all runtimes can use. A plugin fails every
 * container of a network whose version is too new for it.
 */
export function limitCniVersions(contents: Uint8Array, binDir: string): CompatibleNetwork {
  const network = parse(contents);
  const types = pluginsOf(contents);
  const warnings = types
    .filter((type) => !hasPlugin(binDir, type))
    .map((type) => `there is no plugin ${type} in ${binDir}, and the network needs it`);
  const { cniVersion: requested, cniVersions } = network;
  if (typeof requested !== 'string') return { contents, warnings };
  const listed = Array.isArray(cniVersions) ? cniVersions.map(String) : [];
  const supported = types.map((type) => queryCniVersions(join(binDir, type)));
  // Assume that a plugin that reports no versions supports `cniVersion`, but nothing newer.
  const isSupported = (version: string): boolean =>
    supported.every(
      (known) => known?.includes(version) ?? compareVersions(version, requested) <= 0,
    );
  // Only a plugin list can have `cniVersions`.
  const isTooNew =
    Array.isArray(network.plugins) && compareVersions(requested, portableCniVersion) > 0;
  const maxVersion = isTooNew ? portableCniVersion : requested;
  const olderVersions = supported
    .flatMap((known) => known ?? [])
    .filter((each) => compareVersions(each, maxVersion) < 0);
  const version = newestVersion([maxVersion, ...olderVersions].filter(isSupported)) ?? requested;
  const offeredVersions = [...new Set([version, requested, ...listed])]
    .filter(isSupported)
    .sort(compareVersions);
  if (version === requested && listed.every(isSupported)) return { contents, warnings };
  const [wanted = requested, best = version] = [
    newestVersion([requested, ...listed]),
    newestVersion(offeredVersions),
  ];
  warnings.push(
    best === wanted
      ? `the network was installed with "cniVersion": "${version}" and "cniVersions": ${JSON.stringify(offeredVersions)}, which older runtimes and plugins accept too`
      : `a plugin in ${binDir} does not report support for CNI ${wanted}, so the network was installed with version ${best}; runtimes call STATUS and GC only from 1.1.0`,
  );
  const list =
    offeredVersions.length > 1 || listed.length > 0 ? { cniVersions: offeredVersions } : {};
  const text = JSON.stringify({ ...network, cniVersion: version, ...list }, undefined, 2);
  return { contents: Buffer.from(`${text}\n`), warnings };
}

function parse(contents: Uint8Array): Network {
  return JSON.parse(Buffer.from(contents).toString());
}

/**
 * Asks a plugin which CNI versions it supports. Undefined if it does not answer: it may be missing, or need another C
 * library than this process has.
 */
function queryCniVersions(path: string): readonly string[] | undefined {
  const env = { CNI_COMMAND: 'VERSION' };
  try {
    const { stdout } = spawnSync(path, { input: '{"cniVersion":"0.4.0"}', env, timeout: 10_000 });
    const { supportedVersions } = JSON.parse(`${stdout}`);
    return Array.isArray(supportedVersions) ? supportedVersions.map(String) : undefined;
  } catch {
    return undefined;
  }
}

function newestVersion(versions: readonly string[]): string | undefined {
  return versions.toSorted(compareVersions).at(-1);
}

function compareVersions(one: string, other: string): number {
  return one.localeCompare(other, 'en', { numeric: true });
}

/**
 * Warns of the network files that sort before `path`, because Kubernetes uses only the first of a directory. Multus must
 * come first, and delegates to the next.
 */
export function earlierNetworkWarning(path: string): string | undefined {
  const earlier = listDirectory(dirname(path))
    .filter((name) => name < basename(path) && /\.(conflist|conf|json)$/.test(name))
    .filter((name) => !/"type"\s*:\s*"multus/.test(readTextOrEmpty(join(dirname(path), name))))
    .sort();
  if (earlier.length === 0) return undefined;
  return `Kubernetes will not use ${basename(path)}: it takes only the first network file, and these sort before it: ${earlier.join(', ')}. If their network was removed, delete them from the host's CNI directory, usually /etc/cni/net.d`;
}

// The Hedgerow programs that a network can depend on. Without them, its containers cannot even be removed.

type Program = 'hedgerow-ipam' | 'hedgerow';

/** For each program: how a network file refers to it, and the default directory of such files. */
const networkFilesByProgram: Readonly<
  Record<Program, { readonly pattern: RegExp; readonly folder: string }>
> = {
  'hedgerow-ipam': { pattern: /"type"\s*:\s*"hedgerow-ipam"/, folder: '/etc/cni/net.d' },
  hedgerow: { pattern: /"driver"\s*:\s*"hedgerow"/, folder: '/etc/containers/networks' },
};

/** The network files that refer to the program, except `exceptPath`, which is being removed. Skips unreadable files. */
export function networkFilesUsing(
  program: Program,
  confDir: string | undefined,
  exceptPath: string | undefined,
): readonly string[] {
  // Ignore --conf-dir for Podman's driver, `hedgerow`, because Podman keeps its networks outside the CNI directory.
  const customDir = program === 'hedgerow' ? undefined : confDir && resolve(confDir);
  const folder = customDir ?? networkFilesByProgram[program].folder;
  return listDirectory(folder)
    .map((file) => join(folder, file))
    .filter(
      (path) =>
        path !== exceptPath && networkFilesByProgram[program].pattern.test(readTextOrEmpty(path)),
    );
}

function readTextOrEmpty(path: string): string {
  try {
    return readInputText(path, 'network file');
  } catch {
    return '';
  }
}
