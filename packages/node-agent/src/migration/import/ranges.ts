/** Describes the configuration and the leases of an old allocator, in a form that is the same for all allocators. */
import { type Address, type Prefix, subtract } from '@hedgerow/core/address';
import { prefixesOf } from '@hedgerow/core/internal/spans';
import type { AddressWithPrefix, Fields } from './goJson.ts';
import type { ForeignLease } from './types.ts';

/** Addresses of one subnet that the old allocator allocates. */
export interface SubnetRange {
  readonly subnet: Prefix;
  /** The first address of the range. Both `first` and `last` belong to the range. */
  readonly first: Address;
  readonly last: Address;
  /** The gateway that containers get, named or implied. */
  readonly gateway: Address | undefined;
  readonly excluded: readonly Prefix[];
}

/** The settings that result from the old allocator's `ipam` section. */
export interface OldIpamSettings {
  /** The ranges, grouped into sets. A container gets one address from each set. */
  readonly sets: readonly (readonly SubnetRange[])[];
  readonly routes: readonly Fields[];
  readonly dns: Fields;
  /** Fixed addresses that every container gets in addition to its allocated ones. */
  readonly statics: readonly {
    readonly address: AddressWithPrefix;
    readonly gateway?: Address | undefined;
  }[];
  /** Settings that are not carried over or change their meaning, for the operator. */
  readonly notes: readonly string[];
}

/** What the old allocator has allocated. */
export interface Leases {
  /**
   * The allocated addresses: those of this node with host-local, and those of all nodes with whereabouts. `container`
   * is '' where the lease names none.
   */
  readonly entries: readonly ForeignLease[];
  /** whereabouts: the names of this network's IPPools. */
  readonly ipPools?: readonly string[];
  /** With whereabouts, the allocations in overlapping IPPools of other networks. `network` is the IPPool's name. */
  readonly otherLeases?: readonly ForeignLease[];
  /** False if the lease directory, or the IPPool of a range, was not there to be read. */
  readonly isFound: boolean;
  /** The directory or file that was read; '' if none was named. */
  readonly path: string;
  readonly notes: readonly string[];
}

/** Adds `count` to an address. */
export function offsetAddress({ family, value }: Address, count: bigint): Address {
  return { family, value: value + count };
}

/** Returns the addresses that the old allocator can allocate from a range, as prefixes. */
export function allocatablePrefixes({ first, last, excluded }: SubnetRange): readonly Prefix[] {
  const span = { family: first.family, first: first.value, last: last.value };
  return prefixesOf(span).flatMap((part) => subtract(part, excluded));
}
