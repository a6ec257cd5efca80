/** Chooses the CNI versions of a network, so that all of its plugins and every runtime can use it. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { hasPlugin } from './pluginsBeside.ts';

/** libcni 1.1 (containerd 1.6 and 1.7) rejects newer results, and ignores `cniVersions`. Later versions use the newest one listed there. */
const newestForAllRuntimes = '1.0.0';

interface Plugin {
  readonly type?: unknown;
  readonly ipam?: { readonly type?: unknown };
}

interface Network extends Plugin {
  readonly cniVersion?: unknown;
  readonly cniVersions?: unknown;
  readonly plugins?: readonly (Plugin | null)[];
}

/** The file to install, and the warnings about it. */
interface Agreed {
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

/** The same network with only versions that its plugins in `binDir` support: a plugin fails every container of a newer network. */
export function agreedNetwork(contents: Uint8Array, binDir: string): Agreed {
  const network = parse(contents);
  const types = pluginsOf(contents);
  const warnings = types
    .filter((type) => !hasPlugin(binDir, type))
    .map((type) => `there is no plugin ${type} in ${binDir}, and the network needs it`);
  const { cniVersion: asked, cniVersions } = network;
  if (typeof asked !== 'string') return { contents, warnings };
  const listed = Array.isArray(cniVersions) ? cniVersions.map(String) : [];
  const supported = types.map((type) => versionsOf(join(binDir, type)));
  // A plugin that does not answer is trusted with `cniVersion`, but with nothing newer.
  const works = (version: string): boolean =>
    supported.every((known) => known?.includes(version) ?? byAge(version, asked) <= 0);
  // Only a plugin list can have `cniVersions`.
  const isTooNew = Array.isArray(network.plugins) && byAge(asked, newestForAllRuntimes) > 0;
  const most = isTooNew ? newestForAllRuntimes : asked;
  const older = supported.flatMap((known) => known ?? []).filter((each) => byAge(each, most) < 0);
  const version = newest([most, ...older].filter(works)) ?? asked;
  const offered = [...new Set([version, asked, ...listed])].filter(works).sort(byAge);
  if (version === asked && listed.every(works)) return { contents, warnings };
  const [wanted = asked, best = version] = [newest([asked, ...listed]), newest(offered)];
  warnings.push(
    best === wanted
      ? `the network was installed with "cniVersion": "${version}" and "cniVersions": ${JSON.stringify(offered)}, which older runtimes and plugins accept too`
      : `a plugin in ${binDir} does not report support for CNI ${wanted}, so the network was installed with version ${best}; runtimes call STATUS and GC only from 1.1.0`,
  );
  const list = offered.length > 1 || listed.length > 0 ? { cniVersions: offered } : {};
  const text = JSON.stringify({ ...network, cniVersion: version, ...list }, undefined, 2);
  return { contents: Buffer.from(`${text}\n`), warnings };
}

function parse(contents: Uint8Array): Network {
  return JSON.parse(Buffer.from(contents).toString());
}

/** Undefined if the plugin does not answer: it may be missing, or need another C library than this process has. */
function versionsOf(path: string): readonly string[] | undefined {
  const env = { CNI_COMMAND: 'VERSION' };
  try {
    const { stdout } = spawnSync(path, { input: '{"cniVersion":"0.4.0"}', env, timeout: 10_000 });
    const { supportedVersions } = JSON.parse(`${stdout}`);
    return Array.isArray(supportedVersions) ? supportedVersions.map(String) : undefined;
  } catch {
    return undefined;
  }
}

function newest(versions: readonly string[]): string | undefined {
  return versions.toSorted(byAge).at(-1);
}

function byAge(one: string, other: string): number {
  return one.localeCompare(other, 'en', { numeric: true });
}
