/** What a node tells about single addresses. */
import type { Cidr } from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/crypto';

/** An address allocated on this node. `hedgerow addr ls --json` prints a list of these. */
export interface AddressReport {
  readonly address: string;
  readonly pool: string;
  readonly block: Cidr;
  /** The CNI network, container and interface that hold it. */
  readonly network: string;
  readonly container: string;
  readonly interface: string;
  /** The container's `namespace/pod`, if the runtime supplied it. */
  readonly pod?: string;
}

/** A claim whose network namespace is gone or cannot be confirmed: one line of `hedgerow addr gc`. */
export interface LeakReport {
  /** The claimed address. Absent if the ADD did not complete. */
  readonly address?: string;
  readonly pool?: string;
  readonly network: string;
  readonly container: string;
  readonly interface: string;
  /** The container's `namespace/pod`, if the runtime supplied it. */
  readonly pod?: string;
  /** The network namespace of the ADD, or '' if the runtime named none. */
  readonly netns: string;
  /**
   * - `freed`: the namespace is gone, and the claim was released.
   * - `due`: the namespace is gone, but this was a dry run.
   * - `waiting`: the namespace is gone, and a second check must confirm that.
   * - `kept`: the namespace's state is unknown, or something still uses it.
   */
  readonly state: 'freed' | 'due' | 'waiting' | 'kept';
  readonly reason: string;
}

/** How many addresses of a pool one pod holds on this node. */
export interface PodUse {
  /** `namespace/pod`, as the runtime supplied it. */
  readonly pod: string;
  readonly pool: string;
  readonly addresses: number;
}

/** The result of `hedgerow addr gc`. */
export interface GcReport {
  readonly dryRun: boolean;
  readonly leaks: readonly LeakReport[];
  /** Removed leftovers of killed plugins: addresses without a record, and empty directories. 0 in a dry run. */
  readonly swept: { readonly entries: number; readonly leftovers: number };
}

/** `hedgerow addr show`: everything this node knows about one address. */
export interface AddressDetail {
  readonly address: string;
  /** The pool that contains it; missing when none does. */
  readonly pool?: string;
  readonly block?: Cidr;
  /** The state of its block on this node. */
  readonly blockState?: 'open' | 'draining' | 'absent';
  /** Why the address is reserved, if it is: for example, as the gateway. */
  readonly reserved?: string;
  /** The attachment that holds it on this node. */
  readonly holder?: AddressHolder;
  /** The remaining hold-down, in milliseconds, if this node inherited the address from a forgotten member. */
  readonly holdDownLeftMs?: number;
  /** Present if that is only the time until the next check. The waiting code `hold-down` says why. */
  readonly holdDownExtended?: true;
  /** The remaining cooldown of a released address, in milliseconds. */
  readonly restLeftMs?: number;
  /** How long it remains kept for its previous sticky name, in milliseconds. Until then, others get it only as a last resort. */
  readonly keptLeftMs?: number;
  /** The hash of the sticky name that it follows from node to node. */
  readonly keptFor?: string;
  /** The owner, according to this node's ownership view. */
  readonly owner?: {
    readonly member: MemberId;
    readonly name: string;
    readonly prefix: Cidr;
    readonly version: number;
    readonly disputed: boolean;
    /** True if the owner is this node. */
    readonly isSelf: boolean;
  };
}

/** The attachment that holds an address. */
export interface AddressHolder {
  readonly network: string;
  readonly container: string;
  readonly interface: string;
  readonly claim: string;
  /** The container's `namespace/pod`, if the runtime supplied it. */
  readonly pod?: string;
  /** When it was allocated: ISO 8601, by the wall clock at that time. */
  readonly since?: string;
  /** Path of its network namespace; missing when its record is gone or names none. */
  readonly netns?: string;
  /** `present` and `gone` describe the path as this process sees it. */
  readonly netnsState: 'present' | 'gone' | 'unknown';
}

/** What `hedgerow addr release` released. */
export interface ReleaseReport {
  readonly address: string;
  readonly pool: string;
  /** The MAC address of the foreign machine for which the address was withheld. If present, the strings of `holder` are empty. */
  readonly foreignMac?: string;
  /** The address is excluded and in hold-down, and the probe now skips it. The strings of `holder` are empty. */
  readonly probeExempt?: true;
  readonly holder: AddressHolder;
}

/** An address that no longer follows its name. */
export interface DroppedName {
  /** The address, in canonical form. */
  readonly address: string;
  /** The name of its pool. */
  readonly pool: string;
  /** No node has reported that its container ended. */
  readonly wasInUse: boolean;
}

// What is known of the addresses in one block.

/** `GET /v1/block`: the state of a block's addresses on this node. Empty for a block of another node. */
export interface BlockReport {
  readonly pool: string;
  readonly block: Cidr;
  /** In address order. Free addresses are not listed. */
  readonly addresses: readonly BlockAddress[];
}

/** An address that cannot be allocated now. */
export interface BlockAddress {
  readonly address: string;
  /** `resting`: in cooldown. `reserved`: the gateway or a similar address, or one that the pool excludes. */
  readonly state: 'used' | 'resting' | 'reserved';
  /** A human-readable reason why it is reserved. */
  readonly reason?: string;
  /** The attachment that holds it. */
  readonly holder?: Omit<AddressReport, 'address' | 'pool' | 'block'>;
}
