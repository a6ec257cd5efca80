// How the addresses of a pool look to pods: one subnet for the whole pool, or one for each block.
// A subnet of two addresses is a point-to-point link (RFC 3021, RFC 6164): no network and no broadcast
// address, the first is the gateway. A subnet of one address has no gateway.

import {
  addressAt,
  enclosingPrefix,
  formatAddress,
  lastAddress,
  parseAddress,
  prefixOf,
  sizeNumber,
} from '../address/index.ts';
import type { Address, AddressText, Cidr, Prefix } from '../address/types.ts';
import type { Pool } from '../pool/types.ts';
import { must } from '../result.ts';
import { inSpans, parseSpan, type Span } from '../spans/spans.ts';
import type { BookPool, ReservedReason } from './types.ts';

const parsedPoolCache = new WeakMap<Pool, BookPool>();

/** Parses a pool into the form that address selection uses. The pool must be valid; a malformed address throws. */
export function bookPool(pool: Pool): BookPool {
  if (!parsedPoolCache.has(pool)) parsedPoolCache.set(pool, parsePool(pool));
  return parsedPoolCache.get(pool) as BookPool;
}

function parsePool(pool: Pool): BookPool {
  const { name, prefix, blockLength, subnet, gateway, exclude } = pool;
  const router =
    gateway === undefined || gateway === 'none' ? gateway : must(parseAddress(gateway));
  const parsed: BookPool = {
    name,
    prefix: prefixOf(prefix),
    blockLength,
    subnet,
    ...(router === undefined ? {} : { gateway: router }),
    ...(exclude === undefined ? {} : { excluded: exclude.map(prefixOf) }),
    ...(pool.range === undefined ? {} : { ranges: spansOf(pool.range) }),
    ...(pool.static === undefined ? {} : { statics: spansOf(pool.static) }),
    ...(pool.disabled === true ? { isDisabled: true } : {}),
  };
  return pool.durable && gateway === 'none' ? withoutBridgeReservation(parsed) : parsed;
}

/**
 * Frees the first address for requests. Only a range makes it automatic, because release 0.3.0 withheld it, and a server may
 * use it without an allocation.
 */
function withoutBridgeReservation(pool: BookPool): BookPool {
  const first = subnetGateway(pool, pool.prefix);
  if (first === undefined || isInRangeOrStaticArea(pool, first)) return pool;
  if (pool.ranges !== undefined) return { ...pool, hasNoBridge: true };
  const span = { family: first.family, first: first.value, last: first.value };
  return { ...pool, statics: [span, ...(pool.statics ?? [])] };
}

function spansOf(items: readonly string[]): readonly Span[] {
  return items.map((item) => must(parseSpan(item)));
}

/** True if a range or the static area of the pool names the address. */
export function isInRangeOrStaticArea({ ranges, statics }: BookPool, address: Address): boolean {
  return inSpans(ranges, address) || inSpans(statics, address);
}

/** The block of the pool that contains an address of the pool. */
export function blockOf(pool: BookPool, address: Address): Prefix {
  return enclosingPrefix(address, pool.blockLength);
}

function subnetOf(pool: BookPool, block: Prefix): Prefix {
  return pool.subnet === 'pool' ? pool.prefix : block;
}

/**
 * Returns the pool's configured gateway, or else the subnet's first usable address. Undefined for a subnet of one
 * address.
 */
function subnetGateway({ gateway }: BookPool, subnet: Prefix): Address | undefined {
  if (typeof gateway === 'object') return gateway;
  const size = sizeNumber(subnet);
  return size === 1 ? undefined : addressAt(subnet, size === 2 ? 0 : 1);
}

/**
 * The gateway of a block's containers. With `subnet=pool`, it is the configured gateway or the pool's first usable
 * address, on every node. With `subnet=block`, it is the block's first usable address. Undefined if the subnet has one
 * address, or if `subnet=block` and no block is given.
 *
 * `gateway=none` does not change the result, because the `bridge` plugin then takes the first address anyway.
 */
export function gatewayOf(pool: BookPool, block?: Prefix): Address | undefined {
  if (pool.subnet === 'pool') return subnetGateway(pool, pool.prefix);
  return block && subnetGateway(pool, block);
}

/** Why a subnet reserves an address, for example as its gateway or broadcast address. */
export type SubnetRole = Exclude<ReservedReason, 'excluded' | 'pool-excluded' | 'outside-range'>;

/** A pool with fewer addresses is assumed not to be a LAN with its own router. */
const minLanSize = 16;

/**
 * The last usable address of a pool that may be a LAN and has no configured gateway. Routers usually have the first or
 * the last usable address, so both are reserved: a container with the router's address would cut off the whole LAN.
 */
function possibleRouterAddress({ subnet, gateway, prefix }: BookPool): Address | undefined {
  const isLan = subnet === 'pool' && prefix.family === 4 && sizeNumber(prefix) >= minLanSize;
  return isLan && gateway === undefined ? addressAt(prefix, sizeNumber(prefix) - 2) : undefined;
}

/** Cache of `reservedRoles` for pools that are a single subnet. */
const rolesCache = new WeakMap<BookPool, ReadonlyMap<bigint, SubnetRole>>();

/** The addresses that a block's subnet reserves, at most four, each with its reason. Some may lie in other blocks. */
export function reservedRoles(pool: BookPool, block: Prefix): ReadonlyMap<bigint, SubnetRole> {
  if (pool.subnet === 'block') return findRoles(pool, block);
  const known = rolesCache.get(pool) ?? findRoles(pool, pool.prefix);
  rolesCache.set(pool, known);
  return known;
}

function findRoles(pool: BookPool, subnet: Prefix): ReadonlyMap<bigint, SubnetRole> {
  const roles = new Map<bigint, SubnetRole>();
  if (sizeNumber(subnet) > 2) {
    const { family, value } = subnet;
    roles.set(value, family === 4 ? 'network' : 'router-anycast');
    const last = family === 4 ? 'broadcast' : 'last';
    if (family === 4 || pool.subnet === 'block') roles.set(lastAddress(subnet).value, last);
  }
  const gateway = subnetGateway(pool, subnet);
  // An address that is reserved only as a precaution becomes allocatable once a range or the static area includes it.
  if (
    gateway !== undefined &&
    !(pool.gateway === 'none' && (pool.hasNoBridge || isInRangeOrStaticArea(pool, gateway)))
  )
    roles.set(gateway.value, 'gateway');
  const router = possibleRouterAddress(pool);
  if (router !== undefined && !isInRangeOrStaticArea(pool, router))
    roles.set(router.value, 'perhaps-router');
  return roles;
}

/** One entry of `ips` in a CNI result (1.0.0 and later), less `interface`. */
export interface IpEntry {
  readonly address: Cidr;
  readonly gateway?: AddressText;
}

/**
 * The CNI result entry for an address, with its subnet's prefix length and gateway. The `gateway` argument overrides
 * the pool's: `none` omits it, and an address replaces it if the families match.
 */
export function ipEntry(pool: BookPool, address: Address, gateway?: Address | 'none'): IpEntry {
  const block = blockOf(pool, address);
  const text = `${formatAddress(address)}/${subnetOf(pool, block).length}`;
  const configured =
    gateway === 'none' ? gateway : (sameFamilyGateway(gateway, address) ?? pool.gateway);
  const chosenGateway = configured === 'none' ? undefined : (configured ?? gatewayOf(pool, block));
  return chosenGateway
    ? { address: text, gateway: formatAddress(chosenGateway) }
    : { address: text };
}

function sameFamilyGateway(gateway: Address | undefined, address: Address): Address | undefined {
  return gateway?.family === address.family ? gateway : undefined;
}
