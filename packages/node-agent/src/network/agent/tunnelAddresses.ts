/**
 * The pool addresses of the tunnel device, one per family. With them, replies to the host itself return through the tunnel.
 * They are allocated like a container's: the device gets one only after its claim, and loses it before its release.
 */

import { isIP } from 'node:net';
import { must } from '@hedgerow/core';
import { type Cidr, contains, parseAddress, prefixOf } from '@hedgerow/core/address';
import { defaultRunDir, listAttachment, runPlace, undoClaim } from '@hedgerow/core/internal/claims';
import { isCordoned, isDraining, openRangesOf } from '@hedgerow/core/internal/cluster';
import type { Pool } from '@hedgerow/core/internal/pool';
import { servesZone } from '@hedgerow/core/internal/pool';
import { allocate } from '../../containers/allocator/allocate.ts';
import { list, release } from '../../containers/allocator/allocations.ts';
import { type AllocatorContext, nodeHost } from '../../containers/allocator/context.ts';
import type { Host } from '../../containers/host.ts';
import type { Held } from '../../contract/allocator.ts';
import { familyOf } from '../../support/addresses.ts';
import { tunnelNetwork } from '../../support/holderNames.ts';

type RunDirDeps = Pick<Host, 'options' | 'bootId'>;
type Dependencies = RunDirDeps & Pick<Host, 'shell'> & { readonly pools: readonly Pool[] };

function allocatorContext({ options, bootId }: RunDirDeps): AllocatorContext {
  const host = { ...nodeHost, bootId: () => bootId };
  const root = options.runDir ?? defaultRunDir;
  return { host, root, network: tunnelNetwork, isAdopting: false };
}

function tunnelClaims(node: RunDirDeps): readonly Held[] {
  const claimsResult = list(allocatorContext(node));
  return claimsResult.ok ? claimsResult.value : [];
}

/**
 * Returns the pools from which the tunnel device may have an address. It omits pools whose blocks must become empty, as
 * when this node leaves.
 */
function usablePools({ pools, options, shell: { state } }: Dependencies): readonly Pool[] {
  // A leaving node keeps the tunnel's addresses while it has space in hold-down. It must wait for the hold-down to end,
  // which takes a hold-down probe from one of those addresses.
  const mustProbe = state.register.value.estate.holdings.some(({ use }) => use === 'resting');
  if ((state.isLeaving && !mustProbe) || state.quarantined) return [];
  return pools.filter(
    (pool) => pool.routes !== 'none' && !pool.disabled && servesZone(pool, options.zone),
  );
}

/**
 * While this node drains for its removal, the number of addresses that are in use on it, including the tunnel's.
 * Otherwise undefined. A mere cordon does not count, because a change of the tunnel's address cuts the host's connections.
 */
export function usedBeforeRemoval({ state }: Dependencies['shell']): number | undefined {
  if (!isDraining(state) || isCordoned(state)) return undefined;
  return [...state.blocks.values()].reduce((sum, { used }) => sum + used, 0);
}

/** The pool's open blocks that this host is giving up, once it has a range to keep. The tunnel's address would hold them. */
function endingRanges({ state }: Dependencies['shell'], pool: Pool): readonly Cidr[] {
  const kept = openRangesOf(state, pool);
  if (kept.length === 0) return [];
  return [...state.blocks.values()]
    .filter((block) => block.pool === pool.name && block.phase !== 'late')
    .filter(({ prefix }) => !kept.includes(prefix))
    .map(({ prefix }) => prefix);
}

/**
 * Returns the pool addresses that the tunnel device should have now. It allocates missing ones, but does not wait for
 * space. A node that drains for its removal allocates none, and keeps those that it has only until its last container has ended.
 */
export async function tunnelAddresses(
  node: Dependencies,
): Promise<{ readonly addresses: readonly string[]; readonly isComplete: boolean }> {
  const { register, booted } = node.shell.state;
  const pools = usablePools(node);
  const exclude = pools.flatMap((pool) => endingRanges(node.shell, pool));
  // Accept only addresses in this member's open blocks. Other claims are left from an earlier member of this machine.
  const isOwned = ({ address }: Held): boolean =>
    register.value.estate.holdings.some(
      ({ use, prefix }) =>
        use === 'committed' &&
        !exclude.includes(prefix) &&
        contains(prefixOf(prefix), must(parseAddress(address))),
    );
  const held = tunnelClaims(node);
  const addresses = held
    .filter((each) => isOwned(each) && pools.some(({ name }) => name === each.pool))
    .map(({ address }) => address);
  const usedAddressCount = usedBeforeRemoval(node.shell);
  if (usedAddressCount !== undefined)
    return { addresses: usedAddressCount > held.length ? addresses : [], isComplete: true };
  const isServed = ({ prefix }: Pool): boolean =>
    addresses.some((address) => isIP(address) === familyOf(prefix));
  for (const pool of booted ? pools : []) {
    if (isServed(pool) || held.some((each) => each.pool === pool.name)) continue;
    const attachment = `tunnel-${pool.name}`;
    const request = {
      attachment,
      previousName: attachment,
      pools: [pool.name],
      exclude,
      waitMs: 0,
    };
    const allocated = await allocate(allocatorContext(node), request);
    if (allocated.ok) addresses.push(...allocated.value.map(({ address }) => address));
  }
  return { addresses, isComplete: pools.every(isServed) };
}

/** Releases the tunnel device's pool addresses, except `addressesToKeep`. Call it only after they were removed from the device. */
export function releaseTunnelAddresses(
  node: RunDirDeps,
  addressesToKeep: readonly string[] = [],
): void {
  const { host, root, network } = allocatorContext(node);
  const place = runPlace(root, node.bootId);
  for (const { address, attachment } of tunnelClaims(node)) {
    if (place === undefined || addressesToKeep.includes(address)) continue;
    const name = { network, containerId: attachment.container, ifname: attachment.interface };
    // Skip the cooldown, because no container had the address, and a cooldown would delay `leave`.
    for (const { claim } of listAttachment(host.files, place, name)?.claims ?? [])
      undoClaim(host.files, place, name, claim, { rest: false });
    release(allocatorContext(node), { attachment });
  }
}
