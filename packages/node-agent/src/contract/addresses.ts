/** The reports and methods for addresses. */

import type { Result } from '@hedgerow/core';
import type { Cidr } from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { AddressOptions, Allocation, AllocationRefusal } from './allocator.ts';

/** An address allocated on this node. `hedgerow addr ls --json` prints a list of these. */
export interface AddressReport {
  readonly address: string;
  readonly pool: string;
  readonly block: Cidr;
  /** The CNI network. Together with the container and the interface, it identifies the address's holder. */
  readonly network: string;
  readonly container: string;
  readonly interface: string;
  /** The container's `namespace/pod`, if the runtime supplied it. */
  readonly pod?: string;
  /** Present for a durable allocation. `pod` then has its name, as a JSON string if the name needs escapes. */
  readonly durable?: true;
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

/** This node's addresses in one pool, as the metrics report them. Each count is capped at 2^53 - 1. */
export interface PoolCounts {
  readonly pool: string;
  readonly used: number;
  /** The addresses in open blocks that can be allocated automatically, now or after their cooldown. */
  readonly free: number;
  /** The addresses that can be allocated automatically once their blocks open. */
  readonly reserve: number;
  /** The unallocated addresses that are available only on request. */
  readonly static: number;
  /** This node's share of `PoolTotals.withheld`. */
  readonly withheld: number;
  /** The number of addresses that this node may allocate automatically, whether they are free or in use. */
  readonly capacity: number;
  /** Only on a peer of `openRanges`, whose counts cover the whole pool and have no cap. Each address of a range counts as used. */
  readonly ranges?: { readonly used: number; readonly free: number };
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
  /** The pool that contains the address. Absent if no pool does. */
  readonly pool?: string;
  /** Present in a `durable=only` pool, whose addresses have neither a block nor an owner. */
  readonly durableOnly?: true;
  readonly block?: Cidr;
  /** The state of the address's block on this node. */
  readonly blockState?: 'open' | 'draining' | 'absent';
  /** Why the address is not allocated even on request: for example, it is the gateway, or fenced. */
  readonly reserved?: string;
  /** The attachment that holds the address on this node. */
  readonly holder?: AddressHolder;
  /** The remaining hold-down, in milliseconds, if this node inherited the address from a forgotten member. */
  readonly holdDownLeftMs?: number;
  /** Present if the hold-down has no known end. `holdDownPinned` or the waiting code `hold-down` says why. */
  readonly holdDownExtended?: true;
  /** Present if a forgotten member pins the address's block, so that no timer ends the hold-down. */
  readonly holdDownPinned?: true;
  /** The remaining cooldown of a released address, in milliseconds. */
  readonly restLeftMs?: number;
  /** How much longer the address is kept for its sticky name. Until then, others get it only as a last resort. */
  readonly keptLeftMs?: number;
  /** The hash of the sticky name that the address follows from node to node. */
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
  /** Present for a durable allocation. `pod` then has its name, as a JSON string if the name needs escapes. */
  readonly durable?: true;
  /** When the address was allocated, in ISO 8601, by the wall clock at that time. */
  readonly since?: string;
  /** The path of the holder's network namespace. Absent if none was recorded, or if that information was deleted. */
  readonly netns?: string;
  /** Whether the path of the network namespace exists, as this process sees it. */
  readonly netnsState: 'present' | 'gone' | 'unknown';
}

/** What `hedgerow addr release` released. */
export interface ReleaseReport {
  readonly address: string;
  readonly pool: string;
  /** The MAC address of the foreign machine for which the address was withheld. If present, the strings of `holder` are empty. */
  readonly foreignMac?: string;
  /**
   * Set if the command released no allocation, but made the hold-down probe skip this address, which the pool excludes.
   * A machine that answers there no longer extends the hold-down. The strings of `holder` are empty.
   */
  readonly probeExempt?: true;
  readonly holder: AddressHolder;
}

/** An address that is no longer kept for its sticky name. */
export interface DroppedName {
  /** The address, in canonical form. */
  readonly address: string;
  /** The name of the address's pool. */
  readonly pool: string;
  /** True if no node has reported that the address's container ended. */
  readonly wasInUse: boolean;
}

/** `GET /v1/block`: the state of a block's addresses on this node. Empty for a block of another node. */
export interface BlockReport {
  readonly pool: string;
  readonly block: Cidr;
  /** The block's addresses that are not free, in ascending order. Exclusions appear only in its first 1,024 addresses. */
  readonly addresses: readonly BlockAddress[];
}

/** An address that cannot be allocated now. */
export interface BlockAddress {
  readonly address: string;
  /** `resting`: in cooldown. `reserved`: not allocated even on request, such as the gateway or a fenced address. */
  readonly state: 'used' | 'resting' | 'reserved';
  /** A human-readable reason why the address is reserved. */
  readonly reason?: string;
  /** The attachment that holds the address. */
  readonly holder?: Omit<AddressReport, 'address' | 'pool' | 'block'>;
}

/** The blocks that a wipe of the run directory affected, and whether running containers may still use them. */
export interface LossReport {
  readonly lost: readonly LostBlock[];
  /** A description of a running container that has an address in a lost block. */
  readonly inUse?: string;
  /** The network namespaces that could not be checked for such containers, and why. */
  readonly unseen?: string;
}

/** A block that stays closed until an operator accepts the loss. */
export interface LostBlock {
  readonly pool: string;
  readonly prefix: Cidr;
  /**
   * What was deleted from the run directory.
   * - `block`: the block's whole directory.
   * - `entries`: some files of the block.
   * - `notes`: the part of the block journal that identifies the run directory.
   * - `record`: the record of which container holds a single address.
   */
  readonly lost: 'block' | 'entries' | 'notes' | 'record';
}

/** The holder of an address: any string of 1 to 256 bytes of UTF-8, or CNI's network, container and interface. */
export type AttachmentName =
  string | { readonly network: string; readonly container: string; readonly interface: string };

/** The agent's methods that allocate, inspect and release addresses. */
export interface AddressMethods {
  /** The allocations on this node, in address order. Blocks the event loop while it reads them; see `listAddresses`. */
  addresses(): readonly AddressReport[];
  /**
   * Like `addresses`, but does not block the event loop. An address that is allocated or released meanwhile may or may
   * not appear.
   */
  listAddresses(): Promise<readonly AddressReport[]>;
  /** How many addresses each pod holds, for pods whose names the runtime supplied. */
  podUse(): Promise<readonly PodUse[]>;
  /** Counts this node's addresses in each pool, and all addresses of a `durable=only` pool. It asks no other member. */
  poolCounts(): Promise<readonly PoolCounts[]>;
  /** Everything that this node knows about an address. Refuses a string that is not an address. */
  showAddress(address: string): Result<AddressDetail>;
  /** Which addresses of a block cannot be allocated now, and why. Refuses a string that is not a block of a pool. */
  showBlock(block: string): Result<BlockReport>;
  /**
   * Releases an address on this node at an operator's request. Unless `force` is set, refuses while the container's network
   * namespace exists or its state is unknown.
   */
  releaseAddress(address: string, options: { readonly force?: boolean }): Result<ReleaseReport>;
  /** Releases an address on this node. This overload takes `force` as a positional argument. */
  releaseAddress(address: string, force?: boolean): Result<ReleaseReport>;
  /**
   * Stops keeping an address for its sticky name, on all nodes. The name's next container gets another address.
   * Releases nothing. Codes: `address`, `not-kept`.
   */
  dropName(address: string): Result<DroppedName>;
  /** Releases leaked addresses now. With `dryRun`, only reports what it would release. Rejects with `bad-option`. */
  collectGarbage(options: { readonly dryRun?: boolean }): Promise<GcReport>;
  /** Releases leaked addresses now. This overload takes `dryRun` as a positional argument. */
  collectGarbage(dryRun?: boolean): Promise<GcReport>;
  /** Reports what was lost from the run directory while containers may have been running. The affected blocks are closed. */
  aboutLoss(): Promise<LossReport>;
  /**
   * Confirms that no running container has an address in the lost blocks, and reopens them. Refuses with `in-use` while such a
   * container is visible, and with `blind` while a network namespace cannot be inspected, unless `ignoreBlind`. Returns what was lost.
   */
  acceptLoss(options: { readonly ignoreBlind?: boolean }): Promise<Result<LossReport>>;
  /** Accepts the loss and reopens the lost blocks. This overload takes `ignoreBlind` as a positional argument. */
  acceptLoss(ignoreBlind?: boolean): Promise<Result<LossReport>>;
  /**
   * Allocates one address from a pool. Repeating the call for an attachment returns the same address. Waits for a new block if no
   * address is free.
   *
   * **Allocations end when this machine reboots**, and other callers may then get their addresses. Use `Agent.allocateDurable` for what
   * outlives the boot, such as a WireGuard peer or a VM on another host.
   */
  allocate(
    wish: AddressOptions & { readonly pool: string; readonly attachment: AttachmentName },
  ): Promise<Result<Allocation, AllocationRefusal>>;
  /** Releases the attachment's addresses in all pools. Idempotent. */
  release(held: { readonly attachment: AttachmentName }): Result<void, AllocationRefusal>;
}
