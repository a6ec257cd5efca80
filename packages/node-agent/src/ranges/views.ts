/** A peer's ranges and allocations in the reports of an agent. A range may be a /64, so nothing here enumerates one. */
import { must } from '@hedgerow/core';
import {
  type Address,
  compareAddress,
  contains,
  formatAddress,
  type Prefix,
  parseAddress,
  prefixOf,
} from '@hedgerow/core/address';
import { bookPool, countAllocatable } from '@hedgerow/core/internal/book';
import { obeyedPools } from '@hedgerow/core/internal/cluster';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { AddressDetail, AddressReport } from '../contract/addresses.ts';
import type { RangeAllocation } from '../contract/ranges.ts';
import type { PoolStatus } from '../contract/status.ts';
import { hostPrefix } from '../support/addresses.ts';
import { nameToLabel } from '../support/holderNames.ts';
import type { OwnRanges } from './ownRanges.ts';

/** The holder of an allocation, in the fields that describe a container. */
export function holderOf({
  name,
}: RangeAllocation): Pick<AddressReport, 'network' | 'container' | 'interface' | 'pod'> {
  const label = nameToLabel(name);
  return { network: 'ranges', container: label, interface: '', pod: label };
}

/** The allocations that `filter` accepts. It sees them in address order. */
export function rangeAddresses(
  { allocations }: OwnRanges,
  filter: (pool: string, prefix: Prefix) => boolean = () => true,
): readonly AddressReport[] {
  return allocations
    .list()
    .map((each) => ({ each, parsed: must(parseAddress(each.address)) }))
    .sort((a, b) => compareAddress(a.parsed, b.parsed))
    .filter(({ each, parsed }) => filter(each.pool, hostPrefix(parsed)))
    .map(({ each }) => ({
      address: each.address,
      pool: each.pool,
      block: each.range,
      ...holderOf(each),
    }));
}

/** What a peer knows about an address in one of its ranges. Empty for any other address. */
export function rangeDetail(
  ranges: OwnRanges,
  address: Address,
): Pick<AddressDetail, 'blockState' | 'holder' | 'reserved'> {
  const range = ranges.stored.find(({ prefix }) => contains(prefixOf(prefix), address));
  if (range === undefined) return {};
  const allocation = ranges.allocations.at(formatAddress(address));
  if (allocation === undefined)
    return {
      blockState: 'open',
      reserved: `it is in the range ${range.prefix} of a peer, whose program may use it`,
    };
  return {
    blockState: 'open',
    holder: { ...holderOf(allocation), claim: '', netnsState: 'unknown' },
  };
}

/** The addresses that the pool could allocate in these blocks. */
export function allocatableIn(pool: Pool, blocks: readonly { readonly prefix: string }[]): bigint {
  return blocks.reduce(
    (sum, { prefix }) => sum + countAllocatable(bookPool(pool), prefixOf(prefix)),
    0n,
  );
}

const capped = (count: bigint): number => Math.min(Number(count), Number.MAX_SAFE_INTEGER);

/** Adds the usage of a peer's ranges to the status of a pool. The reducer does not count it. */
export function withRangeUsage(ranges: OwnRanges, status: PoolStatus): PoolStatus {
  const pool = obeyedPools(ranges.node.env).get(status.name);
  if (pool === undefined) return status;
  const byRange = Map.groupBy(ranges.allocations.list(), ({ range }) => range);
  const isRange = (cidr: string): boolean => ranges.stored.some(({ prefix }) => prefix === cidr);
  let free = 0n;
  const holdings = status.holdings.map((holding) => {
    if (!isRange(holding.prefix)) return holding;
    const used = byRange.get(holding.prefix)?.length ?? 0;
    const usable = allocatableIn(pool, [holding]);
    if (usable > used) free += usable - BigInt(used);
    return { ...holding, used, usable: capped(usable) };
  });
  const own = holdings.map(({ prefix }) => prefix).filter(isRange);
  return { ...status, ranges: own, holdings, free: { ...status.free, committed: capped(free) } };
}
