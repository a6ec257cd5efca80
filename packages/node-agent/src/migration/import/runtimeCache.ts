/**
 * What libcni remembers of each ADD on this machine: one file `NETWORK-CONTAINER-INTERFACE` for each attachment. Not every runtime
 * keeps this cache, so a missing entry never proves that a container has ended.
 */

import { readdirSync, readFileSync } from 'node:fs';
import { formatAddress } from '@hedgerow/core/address';
import { stickyNameOf } from '@hedgerow/core/internal/claims';
import * as z from 'zod';
import { fileErrorText } from '../../support/fileErrorText.ts';
import { parseGoCidr } from './goJson.ts';
import type { ForeignLease, Step } from './types.ts';

/** The directories of cached CNI results: the first for containerd, CRI-O and Podman, and the second for Multus. */
const cacheDirs = ['/var/lib/cni/results', '/var/lib/cni/multus/results'];

/**
 * Matches a configuration that uses host-local or whereabouts, also one that is invalid or quoted in another file. It
 * requires the colon after the key, so that a name such as `prototype-flannel` does not match.
 */
export const oldAllocatorPattern: RegExp = /type(?=\W*:)\W{1,8}(whereabouts|host-local|flannel)/i;

const lenientString = z.string().catch('');
const lenientListOf = <T>(item: z.ZodType<T>): z.ZodType<T[]> => z.array(item).catch([]);

const cacheFileSchema = z.object({
  containerId: lenientString,
  networkName: lenientString,
  netns: lenientString,
  config: lenientString,
  cniArgs: lenientListOf(z.tuple([z.string(), z.string()])),
  result: z
    .object({
      interfaces: lenientListOf(z.object({ sandbox: lenientString })),
      ips: lenientListOf(z.object({ address: lenientString })),
    })
    .catch({ interfaces: [], ips: [] }),
});

/**
 * The cached CNI result of one attachment. Each field except `file` is empty if the file lacks it or cannot be read.
 */
export interface CacheEntry {
  readonly file: string;
  readonly network: string;
  readonly container: string;
  readonly netns: string;
  /** The network's configuration at the time of the ADD. */
  readonly config: string;
  readonly pod: string;
  readonly addresses: readonly string[];
}

/** The results of CNI ADDs that container runtimes have cached on this machine. */
export interface RuntimeCache {
  readonly entries: readonly CacheEntry[];
  readonly byContainer: ReadonlyMap<string, readonly CacheEntry[]>;
  /** Directories that exist and cannot be listed. */
  readonly unread: readonly { readonly path: string; readonly why: string }[];
}

/** Reads the CNI results that container runtimes have cached in these folders. Never throws. */
export function readRuntimeCache(folders: readonly string[] = cacheDirs): RuntimeCache {
  const unread: RuntimeCache['unread'][number][] = [];
  const entries = folders.flatMap((path) => {
    try {
      return readdirSync(path).map((file) => entryOf(path, file));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT')
        unread.push({ path, why: fileErrorText(error) });
      return [];
    }
  });
  return { entries, byContainer: Map.groupBy(entries, ({ container }) => container), unread };
}

function entryOf(folder: string, file: string): CacheEntry {
  const { networkName, containerId, netns, config, cniArgs, result } = readCacheFile(
    `${folder}/${file}`,
  );
  const args = new Map(cniArgs);
  const [namespace, pod = ''] = [args.get('K8S_POD_NAMESPACE'), args.get('K8S_POD_NAME')];
  return {
    file,
    network: networkName,
    container: containerId,
    // Fall back on the CNI result, the only place where libcni before 1.2 records the namespace.
    netns: netns || (result.interfaces.find(({ sandbox }) => sandbox !== '')?.sandbox ?? ''),
    config: Buffer.from(config, 'base64').toString(),
    pod: namespace && pod ? `${namespace}/${pod}` : pod,
    addresses: result.ips.flatMap(({ address }) => {
      const read = parseGoCidr(address);
      return read === undefined ? [] : [formatAddress(read.address)];
    }),
  };
}

function readCacheFile(path: string): z.output<typeof cacheFileSchema> {
  try {
    return cacheFileSchema.parse(JSON.parse(readFileSync(path, 'utf8')));
  } catch {
    return cacheFileSchema.parse({});
  }
}

/** True unless the entry shows that another plugin allocated its addresses. */
export function isOfOldAllocator({ config }: CacheEntry): boolean {
  return config === '' || oldAllocatorPattern.test(config);
}

/** Lists the addresses that the old allocator allocated in a network, according to the runtime's cache. */
export function cachedLeases({ entries }: RuntimeCache, network: string): readonly ForeignLease[] {
  return entries
    .filter((entry) => entry.network === network && isOfOldAllocator(entry))
    .flatMap(({ file, container, addresses }) => {
      const ifname = file.slice(`${network}-${container}-`.length);
      return addresses.map((address) => ({ address, network, container, interface: ifname }));
    });
}

/** Finds the cached CNI result of a lease's attachment in any network. The result includes that network's name. */
export function findCacheEntry(
  { byContainer }: RuntimeCache,
  lease: ForeignLease,
): CacheEntry | undefined {
  const suffix = `-${lease.container}-${lease.interface}`;
  const found = [...(byContainer.get(lease.container) ?? []), ...(byContainer.get('') ?? [])]
    .filter(({ file }) => file.endsWith(suffix))
    .filter(({ addresses }) => addresses.length === 0 || addresses.includes(lease.address))
    .map((entry) => ({ ...entry, network: entry.file.slice(0, -suffix.length) }));
  return found.find(({ network }) => network === lease.network) ?? found[0];
}

/** Adds the pod's name for `addr ls`, and the sticky name that the plugin derives from it. */
export function withPodName(
  cache: RuntimeCache,
  lease: ForeignLease,
): ForeignLease & Pick<Step, 'stickyName'> {
  const name = lease.name || findCacheEntry(cache, lease)?.pod;
  if (!name) return lease;
  const stableName = stickyNameOf(name);
  if (stableName === undefined) return { ...lease, name };
  return { ...lease, name, stickyName: `${stableName}:${lease.interface}` };
}
