/** Finds the standard CNI plugins, and asks them which versions of the specification they support. */
import { join } from 'node:path';
import { ok, type Result, refuse } from '@hedgerow/core';
import type { Host } from '../../cli/system/host.ts';
import { installAdvice } from '../../cli/system/packages.ts';

/** Where runtimes look for plugins. */
export const binDir = '/opt/cni/bin';

/** The plugins that the networks of `up` call. */
const standardPlugins: readonly string[] = ['loopback', 'ptp', 'portmap'];

/** The plugins that `up` links into `binDir` if the host has them. `bridge` serves the user's own networks. */
export const linkedPlugins: readonly string[] = [...standardPlugins, 'bridge'];

/** The path of a plugin, wherever the distribution puts it. */
export function findPlugin(host: Host, name: string): string | undefined {
  const directories = [binDir, '/usr/lib/cni', '/usr/libexec/cni', '/usr/local/lib/cni'];
  return directories.map((directory) => join(directory, name)).find(host.exists);
}

/**
 * Returns the first CNI version in `wanted` that all standard plugins support. The message of a refusal is worded for
 * `Runtime.obstacle`. Code: `install`.
 */
export async function commonCniVersion(
  host: Host,
  wanted: readonly string[],
): Promise<Result<string>> {
  let commonVersions = wanted;
  for (const name of standardPlugins) {
    const path = findPlugin(host, name);
    if (path === undefined)
      return refuse(
        'install',
        `the standard CNI plugins are missing (${name} was not found); ${installAdvice(host, ['cni-plugins'])}`,
      );
    const reply = await host.exec('env', 'CNI_COMMAND=VERSION', path);
    if (!reply.ok) return refuse('install', `${reply.error.message}. Reinstall that plugin`);
    const supported = /"supportedVersions":\s*\[([^\]]*)/.exec(reply.value)?.[1] ?? '';
    commonVersions = commonVersions.filter((version) => supported.includes(`"${version}"`));
    if (commonVersions.length === 0)
      return refuse(
        'install',
        `${path} is too old for CNI ${wanted.join(' or ')}. Put release 1.0 or later of the standard CNI plugins into ${binDir}`,
      );
  }
  return ok(commonVersions[0] ?? '');
}
