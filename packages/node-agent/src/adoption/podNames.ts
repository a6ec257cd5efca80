/** The names of imported pods, so that `addr ls` shows them and a pod that restarts gets its sticky address again. */
import { readdirSync, readFileSync } from 'node:fs';
import { lastingName } from '@hedgerow/core/internal/podNames';
import type { Foreign, Step } from './types.ts';

/** Where libcni keeps the arguments of each ADD: for containerd, CRI-O and Podman, and for Multus. */
const cacheDirs = ['/var/lib/cni/results', '/var/lib/cni/multus/results'];

/** Adds the pod's name where it can be found, and the sticky name that the plugin derives from it. */
export function withPodName(each: Foreign): Foreign & Pick<Step, 'stickyName'> {
  const name = each.name || cacheDirs.map((folder) => cachedName(folder, each)).find(Boolean);
  if (!name) return each;
  const lasting = lastingName(name);
  if (lasting === undefined) return { ...each, name };
  return { ...each, name, stickyName: `${lasting}:${each.interface}` };
}

/**
 * True when the runtime's cache has containers of this network, but not this one. A dump that is out of date names the previous
 * owner of an address, and a late DEL or a GC for that owner would release the address while its present pod runs.
 */
export function isUnknownToRuntime({ network, container, interface: ifname }: Foreign): boolean {
  const names = cacheDirs.flatMap(namesIn).filter((name) => name.startsWith(`${network}-`));
  return names.length > 0 && !names.includes(`${network}-${container}-${ifname}`);
}

function namesIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder);
  } catch {
    return [];
  }
}

function cachedName(folder: string, each: Foreign): string | undefined {
  try {
    const path = `${folder}/${each.network}-${each.container}-${each.interface}`;
    const args = new Map<string, string>(JSON.parse(readFileSync(path, 'utf8')).cniArgs);
    const [namespace, pod] = [args.get('K8S_POD_NAMESPACE'), args.get('K8S_POD_NAME')];
    return namespace && pod ? `${namespace}/${pod}` : pod;
  } catch {
    // Not every runtime keeps this cache.
    return undefined;
  }
}
