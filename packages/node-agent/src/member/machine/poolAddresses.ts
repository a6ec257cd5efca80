/** The addresses that hosts have inside pools, and whether a pool's own settings would allocate them. */
import {
  type Address,
  type Cidr,
  contains,
  covers,
  mergePrefixes,
  noMoreThan,
  type Prefix,
  prefixOf,
  sizeNumber,
} from '@hedgerow/core/address';
import {
  blockOf,
  bookPool,
  type ReservedReason,
  reservedReason,
} from '@hedgerow/core/internal/book';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { hostPrefixes, type MemberBody } from '@hedgerow/core/internal/entries';
import type { Pool } from '@hedgerow/core/internal/pool';
import { withoutRangeGateways } from '@hedgerow/core/internal/ranges';
import { hostPrefix, validAddresses } from '../../support/addresses.ts';

/** The host addresses that other members announce, by member. */
export type HostsOfMembers = ReadonlyMap<MemberId, Pick<MemberBody, 'nodeAddresses' | 'inPools'>>;

/** Returns this host's addresses that a pool could allocate. The node announces them so that members withhold them. */
export function ownPoolAddresses(
  pools: readonly Pool[],
  { addresses }: { readonly addresses: readonly Address[] },
): readonly Cidr[] {
  return hostPrefixes(
    addresses.filter((address) => pools.some((pool) => isAllocatable(pool, address))),
  );
}

/**
 * Returns the host addresses that a member announces inside a pool, without the gateways of its ranges. They are capped at
 * half of the pool, so that a Byzantine member cannot make the others withhold all of it.
 */
export function announcedAddressesInPool(
  pool: Pool,
  body: Pick<MemberBody, 'nodeAddresses' | 'inPools'>,
): readonly Prefix[] {
  const poolPrefix = prefixOf(pool.prefix);
  const announced = [
    ...validAddresses(body.nodeAddresses).map(hostPrefix),
    ...withoutRangeGateways([pool], body),
  ];
  const prefixesInPool = announced.filter((each) => covers(poolPrefix, each));
  return prefixesInPool.length === 0
    ? []
    : noMoreThan(mergePrefixes(prefixesInPool), sizeNumber(poolPrefix) / 2);
}

/** True if the pool's settings allow allocating this address to a container. */
export function isAllocatable(pool: Pool, address: Address): boolean {
  return whyNotAllocatable(pool, address) === undefined;
}

/** True for an address that only the pool's `exclude` keeps from containers. */
export function isExcluded(pool: Pool, address: Address): boolean {
  return whyNotAllocatable(pool, address) === 'pool-excluded';
}

/** Returns why the pool's settings forbid allocating this address, or undefined if they allow it. */
export function whyNotAllocatable(
  pool: Pool,
  address: Address,
): ReservedReason | 'outside' | undefined {
  const selectionPool = bookPool(pool);
  if (!contains(selectionPool.prefix, address)) return 'outside';
  return reservedReason(selectionPool, blockOf(selectionPool, address), address);
}
