import type { Span } from '../address/spans.ts';
import type { Address, Prefix } from '../address/types.ts';

/** What the book must know of a pool, with its prefix parsed; see `bookPool`. */
export interface BookPool {
  readonly name: string;
  readonly prefix: Prefix;
  readonly blockLength: number;
  readonly subnet: 'pool' | 'block';
  /** The pool's router, where it is not the first usable address; `none`: answers name no gateway. */
  readonly gateway?: Address | 'none';
  /** What no pod may have on any network. */
  readonly excluded?: readonly Prefix[];
  /** The last prefixes of `excluded`, where these are the fence of a migration. */
  readonly fenced?: readonly Prefix[];
  /** Only these addresses are allocated automatically. Default: all. */
  readonly ranges?: readonly Span[];
  /** These addresses are allocated only on request. */
  readonly statics?: readonly Span[];
  /** No new address is allocated. */
  readonly isDisabled?: boolean;
}

/**
 * Why an address is never given to a pod. `network` and `broadcast` are IPv4 (RFC 919), `router-anycast`
 * is the first address of an IPv6 subnet (RFC 4291 section 2.6.1), `last` the last address of an IPv6
 * block where every block is a subnet of its own. `perhaps-router` is the last usable address of a pool that does not name its
 * gateway. `pool-excluded` is what the pool excludes, `excluded` what
 * one network does. `fenced` is what another allocator may still use during a migration. `outside-range` is in neither a range
 * nor the static area of a pool that has ranges.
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
