import type { Address, Prefix } from '../address/types.ts';
import type { Span } from '../spans/spans.ts';

/** A pool in the parsed form that address selection uses. `bookPool` creates it. */
export interface BookPool {
  readonly name: string;
  readonly prefix: Prefix;
  readonly blockLength: number;
  readonly subnet: 'pool' | 'block';
  /** The configured gateway, or `none` to omit it from results. Default: the first usable address. */
  readonly gateway?: Address | 'none';
  /** True if no bridge uses the pool, so `gateway=none` reserves no address. */
  readonly hasNoBridge?: boolean;
  /** Prefixes that are never allocated, on any network. */
  readonly excluded?: readonly Prefix[];
  /** The prefixes at the end of `excluded` that are a migration's fence. */
  readonly fenced?: readonly Prefix[];
  /** Only these addresses are allocated automatically. Default: all. */
  readonly ranges?: readonly Span[];
  /** These addresses are allocated only on request. */
  readonly statics?: readonly Span[];
  /** No new address is allocated. */
  readonly isDisabled?: boolean;
}

/**
 * Why an address is not allocated, even on request.
 * - `network`, `broadcast`: the first and last address of an IPv4 subnet (RFC 919).
 * - `router-anycast`: the first address of an IPv6 subnet (RFC 4291 section 2.6.1).
 * - `last`: the last address of an IPv6 block, with `subnet=block`.
 * - `gateway`: the subnet's gateway.
 * - `perhaps-router`: the last usable address of a pool without a configured gateway.
 * - `pool-excluded`, `excluded`: excluded by the pool, or by one network.
 * - `fenced`: the old allocator may still use it during a migration.
 * - `outside-range`: the pool has ranges, and the address is in neither a range nor the static area.
 */
export type ReservedReason =
  | 'network'
  | 'broadcast'
  | 'router-anycast'
  | 'last'
  | 'gateway'
  | 'perhaps-router'
  | 'pool-excluded'
  | 'fenced'
  | 'outside-range'
  | 'excluded';

/** One address with the block and the pool that it is in. */
export interface Place {
  readonly pool: BookPool;
  readonly block: Prefix;
  readonly address: Address;
}
