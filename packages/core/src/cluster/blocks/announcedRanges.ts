/**
 * The ranges of a host in its announcement. Each range is its gateway among the host's addresses in pools, `inPools`.
 * No release allocates a gateway, so an agent that knows no ranges of hosts withholds nothing because of them.
 */
import {
  type Address,
  bitsOf,
  type Cidr,
  comparePrefix,
  contains,
  formatPrefix,
  mergePrefixes,
  type Prefix,
  prefixOf,
  sizeNumber,
  splitInto,
} from '../../address/index.ts';
import { blockOf, bookPool, gatewayOf } from '../../book/index.ts';
import { maxHostAddresses, maxHostPrefixes } from '../../entries/index.ts';
import type { MemberBody } from '../../entries/types.ts';
import { hasHostRanges } from '../../pool/index.ts';
import type { Pool } from '../../pool/types.ts';
import type { Piece } from '../contract/index.ts';

type Announcement = Pick<MemberBody, 'inPools'>;

/** The most ranges that a host is sure to announce, if it has no other address in a pool. One more fills `inPools`. */
export const maxListedRanges: number = maxHostPrefixes - 1;

/** Builds `inPools` from a host's own addresses and as many of its ranges as fit. The addresses have priority. */
export function withRangeGateways(
  pools: readonly Pool[],
  addresses: readonly Cidr[],
  ranges: readonly Piece[],
): readonly Cidr[] {
  const gateways = ranges.flatMap(({ pool: name, prefix }) => {
    const pool = pools.find((each) => each.name === name);
    return (pool && gatewayOf(bookPool(pool), prefixOf(prefix))) ?? [];
  });
  let prefixes: readonly Prefix[] = addresses.map(prefixOf);
  for (const gateway of gateways) {
    if (isFull(prefixes)) break;
    prefixes = mergePrefixes([...prefixes, { ...gateway, length: bitsOf(gateway.family) }]);
  }
  return prefixes.toSorted(comparePrefix).map(formatPrefix);
}

/** True if the announcement has no room for another range, so that its host may have ranges that no list shows. */
export function mayOmitRanges({ inPools = [] }: Announcement): boolean {
  return isFull(inPools.map(prefixOf));
}

function isFull(prefixes: readonly Prefix[]): boolean {
  const addressCount = prefixes.reduce((sum, prefix) => sum + sizeNumber(prefix), 0);
  return prefixes.length >= maxHostPrefixes || addressCount >= maxHostAddresses;
}

/** The ranges that an announcement claims. It can be outdated or false. */
export function announcedRanges(pools: readonly Pool[], body: Announcement): readonly Piece[] {
  return announcedAddresses(body).flatMap((address) => {
    const pool = pools.find((each) => isRangeGateway(each, address));
    return pool ? { pool: pool.name, prefix: formatPrefix(blockOf(bookPool(pool), address)) } : [];
  });
}

/** The addresses in `inPools` that stand for no range: those that a container could get, and must not. */
export function withoutRangeGateways(
  pools: readonly Pool[],
  body: Announcement,
): readonly Prefix[] {
  const isOwnAddress = (address: Address): boolean =>
    !pools.some((pool) => isRangeGateway(pool, address));
  return mergePrefixes(announcedAddresses(body).filter(isOwnAddress));
}

/** Validation limits an announcement to `maxHostAddresses`, so the list is short. */
function announcedAddresses({ inPools = [] }: Announcement): readonly Prefix[] {
  return inPools.map(prefixOf).flatMap((prefix) => [...splitInto(prefix, bitsOf(prefix.family))]);
}

/** True if the address is the gateway of a block in a pool that gives hosts ranges. */
export function isRangeGateway(pool: Pool, address: Address): boolean {
  if (!hasHostRanges(pool)) return false;
  const layout = bookPool(pool);
  if (!contains(layout.prefix, address)) return false;
  return gatewayOf(layout, blockOf(layout, address))?.value === address.value;
}
