/** The reports and methods that ask other members about their addresses. Replies never decide ownership. */
import type { Result } from '@hedgerow/core';
import type { Cidr } from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { AddressDetail, AddressReport } from './addresses.ts';
import type { NamedMember } from './members.ts';

/** A member whose addresses are unknown, wholly or in part. They may be in use. */
export interface MissingMember extends NamedMember {
  /**
   * Why the member's addresses are unknown. With `too-old`, the member runs 0.1.2 or earlier. With `unconfirmed`, the
   * member does not confirm that it owns the space. With `pending`, there is no reply yet, so ask again.
   */
  readonly reason: 'unreachable' | 'too-old' | 'invalid-reply' | 'unconfirmed' | 'pending';
  /** Present if the member is this node, and no quorum has confirmed its names of `durable=only` pools. */
  readonly stale?: true;
}

/** An address, with the holder and the remaining times that its owner reports. */
export interface ClusterAddressDetail extends AddressDetail {
  /** The member that reported the holder and the times. */
  readonly reportedBy?: MemberId;
  readonly missing?: MissingMember;
}

/** An allocation on any node. */
export interface ClusterAddress extends AddressReport {
  readonly node: NamedMember;
  /** Present if the reporting node does not own the address, according to this node's ownership view. */
  readonly unowned?: true;
}

/** Some allocations of up to 16 members. A page may be empty although more follow. The names of `durable=only` pools form the last page. */
export interface AddressPage {
  readonly addresses: readonly ClusterAddress[];
  readonly missing: readonly MissingMember[];
  /**
   * For each member whose listing begins on this page, the members that it fails to reach, at most 500. Agents of 0.4.0
   * and earlier do not report this, and neither does a search by `name`.
   */
  readonly reachability?: readonly {
    readonly member: MemberId;
    readonly unreachable: readonly MemberId[];
  }[];
  /** The `cursor` of the next page. Absent on the last. */
  readonly next?: string;
}

/** A pool's addresses on all nodes. The counts add up to `size`. They are decimal strings, because IPv6 counts exceed 2^53. */
export interface PoolTotals {
  readonly pool: string;
  readonly size: string;
  readonly inUse: string;
  /** The number of released addresses that are kept for a sticky name. */
  readonly kept: string;
  readonly cooldown: string;
  readonly heldDown: string;
  /**
   * The number of addresses that are fenced, used by a host, in use without an allocation, in a closed block, in a
   * disabled pool, or beyond the limit on names of a `durable=only` pool.
   */
  readonly withheld: string;
  /** The number of addresses that can be allocated, including those in the static area. */
  readonly free: string;
  /** The number of addresses that are excluded, outside the pool's ranges, or reserved by the subnet. */
  readonly neverAllocatable: string;
  /** The number of addresses whose use is unknown, because their owners are listed in `missing`. */
  readonly unknown: string;
  readonly missing: readonly MissingMember[];
}

/** One of the two holders of a duplicate. */
export interface DuplicateHolder {
  /** The name of its node. */
  readonly node: string;
  /** The name of the pod, the container or the durable address, or else the container's id. */
  readonly name: string;
}

/** An address that is live on two nodes. */
export interface Duplicate {
  readonly address: string;
  readonly pool: string;
  /** The holder on the node that owns the address, or else the older one. */
  readonly keep: DuplicateHolder;
  readonly stop: DuplicateHolder;
}

/** The result of comparing the allocations of members. */
export interface DuplicateReport {
  /** The duplicates of at most 32 addresses. */
  readonly duplicates: readonly Duplicate[];
  /** How many members listed all their addresses, including this node. */
  readonly compared: number;
  readonly missing: readonly MissingMember[];
}

/** What the members find in the network namespaces of their machines, whichever allocator put it there. */
export interface LiveAddressReport {
  /** At most 1,000 addresses of each member. `namespace` is a path, or names a process. */
  readonly addresses: readonly {
    readonly address: string;
    readonly namespace: string;
    readonly node: NamedMember;
  }[];
  /** The members that may have more, and why. */
  readonly unchecked: readonly { readonly node: NamedMember; readonly reason: string }[];
}

/** The agent's methods that ask other members about their addresses. */
export interface ClusterViewMethods {
  /** Like `showAddress`, but asks the owner. */
  showClusterAddress(address: string): Promise<Result<ClusterAddressDetail>>;
  /**
   * Lists one page of the cluster's allocations. `name` selects those whose name, container, network or address
   * contains that text, ignoring letter case.
   */
  listClusterAddresses(options?: {
    readonly name?: string | undefined;
    readonly cursor?: string | undefined;
  }): Promise<Result<AddressPage>>;
  /**
   * Reports how full each pool is. If more than 64 members own space, their replies are cached for 0.5 s times the
   * number of those members.
   */
  poolTotals(): Promise<Result<readonly PoolTotals[]>>;
  /** Compares the allocations of all members. Raises the alarm `duplicate` for each duplicate that has a holder on this node. */
  findDuplicates(): Promise<Result<DuplicateReport>>;
  /** Asks all members which addresses of these prefixes their containers have without an allocation. Code: `bad-option`. */
  findLiveAddresses(prefixes: readonly Cidr[]): Promise<Result<LiveAddressReport>>;
}
