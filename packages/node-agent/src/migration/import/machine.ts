/**
 * The containers of this machine, and which of them a lease may belong to. DPDK applications and VMs use addresses that no kernel
 * interface shows, so a lease counts for as long as its sandbox may exist.
 */

import { ok, type Result, refuse } from '@hedgerow/core';
import type { Allocator } from '../../containers/allocator/index.ts';
import {
  machineNamespaces,
  mountedSandboxes,
  type Sandbox,
  scanAddresses,
} from '../../containers/leaks/index.ts';
import { findCacheEntry, type RuntimeCache, readRuntimeCache } from './runtimeCache.ts';
import type { ForeignLease, Step } from './types.ts';

/** A snapshot of this machine's containers and their addresses. */
export interface Machine {
  /** Maps each address on a container's interface to the path of its network namespace, or to '' without a path. */
  readonly netnsByAddress: ReadonlyMap<string, string>;
  /** For each address, the namespaces that have it. Each is named by its path, or as `process PID`. */
  readonly allNetnsByAddress: ReadonlyMap<string, readonly string[]>;
  readonly sandboxes: readonly Sandbox[];
  readonly cache: RuntimeCache;
}

/**
 * Returns the sandboxes that may use a lease. The list is empty if the lease's container has ended, or runs on another
 * machine.
 */
export type SandboxLocator = (
  lease: ForeignLease,
) => Required<Pick<Step, 'sandboxes'>> & Pick<Step, 'isUncertain'>;

/** Takes a snapshot of this machine's containers and their addresses. Code: `blind`. */
export async function inspectMachine(): Promise<Result<Machine>> {
  const { addresses, unseen } = await scanAddresses();
  if (unseen !== undefined) return refuse('blind', `Cannot inspect all containers: ${unseen}.`);
  const namespaceLists = Array.from(
    Map.groupBy(addresses, ({ text }) => text),
    ([text, all]) =>
      [text, [...new Set(all.map((each) => each.path ?? `process ${each.process}`))]] as const,
  );
  return ok({
    netnsByAddress: new Map(addresses.map(({ text, path = '' }) => [text, path])),
    allNetnsByAddress: new Map(namespaceLists),
    sandboxes: await mountedSandboxes(),
    cache: readRuntimeCache(),
  });
}

/**
 * Returns a function that finds the sandboxes that may use a lease. A sandbox belongs to the container that the
 * runtime's cache names, or whose address it has. A sandbox of no known container may use any lease.
 */
export function createSandboxLocator(
  { netnsByAddress, sandboxes, cache }: Machine,
  leases: readonly ForeignLease[],
  allocator: Pick<Allocator, 'holder'>,
  namespaces: Pick<typeof machineNamespaces, 'inodeAt' | 'isAbsent'> = machineNamespaces,
): SandboxLocator {
  const sandboxByContainer = new Map<string, Sandbox>();
  const identifiedInodes = new Set<string>();
  const identify = (container: string, path: string): void => {
    const inode = container && path && namespaces.inodeAt(path);
    if (!inode) return;
    identifiedInodes.add(inode);
    sandboxByContainer.set(
      container,
      sandboxes.find((each) => each.inode === inode) ?? { path: '', inode },
    );
  };
  for (const { container, address } of leases)
    identify(container, netnsByAddress.get(address) ?? '');
  for (const [address, path] of netnsByAddress) {
    const holder = allocator.holder(address);
    if (holder.ok) identify(holder.value?.attachment.container ?? '', path);
  }
  for (const { container, netns } of cache.entries) identify(container, netns);
  const unidentifiedSandboxes = sandboxes.filter(({ inode }) => !identifiedInodes.has(inode));
  return (lease) => {
    const own = sandboxByContainer.get(lease.container);
    if (own !== undefined) return { sandboxes: [own] };
    const path = findCacheEntry(cache, lease)?.netns;
    if (!path) return { sandboxes: unidentifiedSandboxes, isUncertain: true };
    // Keep the cached path even if this process sees no network namespace there, because a process with other mounts
    // may see one.
    const cachedSandbox = { path, inode: namespaces.inodeAt(path) ?? '' };
    return { sandboxes: namespaces.isAbsent(path) ? [] : [cachedSandbox], isUncertain: true };
  };
}
