/**
 * Selects the addresses that are live on this host without a claim, and lie in the space of other members. This host cannot
 * hold them, so it announces them, and their owners withhold them.
 */

import {
  type Address,
  contains,
  formatAddress,
  formatPrefix,
  prefixOf,
} from '@hedgerow/core/address';
import { holderAt } from '@hedgerow/core/internal/claims';
import { hostPrefixes, maxHostAddresses } from '@hedgerow/core/internal/entries';
import { containing } from '@hedgerow/core/internal/estate';
import type { Pool } from '@hedgerow/core/internal/pool';
import { isAllocatable } from '../../member/machine/poolAddresses.ts';
import { hostPrefix } from '../../support/addresses.ts';
import { eachInTurns } from '../../support/turns.ts';
import { type HeldAddress, isMigrating } from '../findings.ts';
import type { Host } from '../host.ts';
import { type AddressScan, describeNamespace } from '../leaks/index.ts';
import { addressLocation, runLocation } from '../locations.ts';
import { nodeFiles } from '../rundir/index.ts';

type Dependencies = Pick<Host, 'bootId' | 'env' | 'findings' | 'options' | 'pools' | 'shell'>;

/** Returns them by address. If some network namespace could not be inspected, those found earlier count as live. */
export async function findInOtherSpace(
  parts: Dependencies,
  { addresses, unseen }: AddressScan,
): Promise<ReadonlyMap<string, HeldAddress>> {
  const found = new Map<string, HeldAddress>();
  const { pools, findings } = parts;
  const seen = new Set(addresses.map(({ text }) => text));
  const mounted = new Set(addresses.filter(({ path }) => path).map(({ text }) => text));
  const live = addresses.map((each) => ({ ...each, where: describeNamespace(each) }));
  await eachInTurns([...(unseen === undefined ? [] : findings.inOtherSpace), ...live], (each) => {
    const { address, text, where } = each;
    const pool = pools.find(({ prefix }) => contains(prefixOf(prefix), address));
    if (pool === undefined || !isUnprotected(parts, pool, address)) return;
    // An owner that shares only its processes with this host keeps the mounts of its containers to itself.
    if (isOwnerLocal(parts, pool, address, mounted.has(text) ? mounted : seen)) return;
    found.set(text, { pool: pool.name, address, text, where });
  });
  return found;
}

/** True if another member could allocate the address. A VM that is being handed over has a claim on both hosts. */
function isUnprotected(parts: Dependencies, pool: Pool, address: Address): boolean {
  const location = addressLocation(pool, address);
  const { holdings } = parts.shell.state.register.value.estate;
  return (
    containing(holdings, pool.name, location.block) === undefined &&
    isAllocatable(pool, address) &&
    !isMigrating(parts.env, pool.name, address) &&
    holderAt(nodeFiles, runLocation(parts), location) === undefined
  );
}

/**
 * True if the address's owner runs on this machine too, in this network namespace or in one with an address of `inNamespaces`.
 * The scan then also sees that member's own containers.
 */
function isOwnerLocal(
  { env: { replica }, findings }: Dependencies,
  pool: Pool,
  address: Address,
  inNamespaces: ReadonlySet<string>,
): boolean {
  const piece = replica.view.lookup(pool.name, formatPrefix(hostPrefix(address)));
  const ownerAddresses = piece && replica.members.get(piece.owner)?.nodeAddresses;
  if (ownerAddresses === undefined) return false;
  // One common address proves nothing, because some virtual networks give every host the same one.
  const ownAddresses = ['127.0.0.1', '::1', ...findings.addresses.map(formatAddress)];
  return (
    ownerAddresses.some((each) => inNamespaces.has(each)) ||
    ownerAddresses.every((each) => ownAddresses.includes(each))
  );
}

/** Returns as many of the addresses as fit into an announcement beside the host's own. */
export function announceable(
  { findings, pools }: Pick<Dependencies, 'findings' | 'pools'>,
  all: readonly HeldAddress[],
): readonly HeldAddress[] {
  const own = findings.addresses.filter((each) => pools.some((pool) => isAllocatable(pool, each)));
  const fitting = all.slice(0, maxHostAddresses);
  while (fitting.length > 0 && !fits([...own, ...fitting.map(({ address }) => address)]))
    fitting.pop();
  return fitting;
}

function fits(addresses: readonly Address[]): boolean {
  const prefixes = hostPrefixes(addresses).map(prefixOf);
  return addresses.every((address) => prefixes.some((prefix) => contains(prefix, address)));
}
