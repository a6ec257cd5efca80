/** The types and methods for durable allocations. */
import type { Result } from '@hedgerow/core';
import type { AddressOptions, Allocation } from './allocator.ts';

/**
 * The argument of `Agent.allocateDurable`. `waitMs` also limits the wait for a quorum. Without `waitMs`, the call waits
 * up to 12 times the default, as long as the node makes progress. In a `durable=only` pool, it waits 9 s.
 */
export interface DurableRequest extends AddressOptions {
  /** Any string of 1 to 256 bytes of UTF-8. The names of a `durable=only` pool belong to the cluster; in other pools, each node has its own. */
  readonly name: string;
  /**
   * The pools to allocate from. The durable name gets one address from each that serves this node's zone. If any of
   * those pools has no free address, the call allocates nothing.
   */
  readonly pools: readonly string[];
  /** Maps a pool in `pools` to the pools to try, in order, when that pool has no free address. */
  readonly fallbackPools?: Readonly<Record<string, readonly string[]>>;
  /** Records a device that already uses the `requested` addresses. Default: false. */
  readonly adopt?: boolean;
  /** Up to 1,024 bytes of JSON to store with a new name in `durable=only` pools. An existing name without this value is refused with `held`. */
  readonly value?: unknown;
}

/** The argument of `Agent.updateDurable`. It needs `newName`, `value` or `requested`. */
export interface DurableUpdate {
  readonly name: string;
  /** The name that takes over the addresses and the value. It must not exist. */
  readonly newName?: string | undefined;
  /** Replaces the whole value. Its JSON may have up to 1,024 bytes. */
  readonly value?: unknown;
  /** New addresses, each of which replaces the name's address in the same pool. */
  readonly requested?: readonly string[] | undefined;
  /** Changes the name only if it still has this `revision`. */
  readonly ifRevision?: number | undefined;
  /** How long to wait for a quorum, in milliseconds. Default: 9,000. */
  readonly waitMs?: number | undefined;
  /** Ends the wait with `aborted`, or with `unconfirmed` if the change may still take effect. */
  readonly signal?: AbortSignal | undefined;
}

/** Selects the durable allocations that match all given fields. `name` or `address` is required. */
export interface DurableSelector {
  readonly name?: string | undefined;
  readonly pools?: readonly string[] | undefined;
  readonly address?: string | undefined;
  /** Cancels the wait. A release that was already sent may still take effect. */
  readonly signal?: AbortSignal | undefined;
}

/** The argument of `Agent.releaseDurable`. */
export interface DurableRelease extends DurableSelector {
  /**
   * Releases only in `durable=only` pools, and only if the name still has this `revision`. Further codes:
   * `wrong-revision`, after which nothing was released.
   */
  readonly ifRevision?: number | undefined;
}

/** The argument of `Agent.findDurable`. Without `name` and `address`, it selects all allocations of the pools. */
export interface DurableQuery extends DurableSelector {
  /** Without a quorum, answer from this replica's last state instead of refusing. Default: false. */
  readonly allowStale?: boolean | undefined;
}

/** The answer of `Agent.findDurable`. */
export interface DurableList {
  readonly allocations: readonly DurableAllocation[];
  /** True if no quorum confirmed the list, so it may lack recent changes. */
  readonly stale: boolean;
}

/** A change of a durable allocation that this node has learned of. An updated allocation is `allocated` again. */
export interface DurableEvent extends DurableAllocation {
  readonly type: 'allocated' | 'released';
}

/** An address that a name holds until it is released. */
export interface DurableAllocation extends Allocation {
  /**
   * The durable name. If the disk was restored from before the allocation, the name is absent until a caller allocates
   * for it again.
   */
  readonly name?: string;
  /** The name's JSON value, if it has one. */
  readonly value?: unknown;
  /** Present in a `durable=only` pool. It grows with each update of the name. */
  readonly revision?: number;
  /** Present in a list that no quorum confirmed. The name may have been released since. */
  readonly stale?: true;
}

/** The agent's methods for allocations that outlast reboots. */
export interface DurableMethods {
  /**
   * Allocates addresses that last until `releaseDurable`, through restarts, reboots and power loss. Resolves once they are on this
   * node's disk and on a quorum of its guardians, or, in a `durable=only` pool, on a majority of the voters.
   * Repeating the call returns the same addresses, in the order of `pools`.
   *
   * Codes: those of `allocate`, `not-ready`, `leaving`, `limit`, `restored`, `storage-...`, and `unconfirmed`. After
   * `unconfirmed` or `stopped`, the allocation may still take effect: repeat the call, or release the name.
   */
  allocateDurable(request: DurableRequest): Promise<Result<readonly DurableAllocation[]>>;
  /** Releases durable allocations of this node and of `durable=only` pools, and returns them; an empty list is not an error. Codes: `not-ready`, `unconfirmed`. */
  releaseDurable(selector: DurableRelease): Promise<Result<readonly DurableAllocation[]>>;
  /**
   * The durable allocations of this node and of `durable=only` pools. Without a quorum, the latter are marked as `stale`. Code:
   * `not-ready`, if this node has not confirmed its register within 5 s, or a stale list would be empty.
   */
  listDurable(): Promise<Result<readonly DurableAllocation[]>>;
  /**
   * Looks up durable allocations. In a `durable=only` pool, the answer includes every change that any replica confirmed before the
   * call. Codes: `not-ready`, `aborted`, `unknown-pool`, `bad-name`, `bad-request`.
   */
  findDurable(query?: DurableQuery): Promise<Result<DurableList>>;
}

/** The agent's methods that only `durable=only` pools support. */
export interface DurableUpdateMethods {
  /**
   * Changes a name's value, its addresses or the name itself, in all `durable=only` pools at once, and returns its allocations.
   * Codes: those of `allocateDurable`, `bad-value`, `unknown-name`, `name-taken` and `wrong-revision`.
   */
  updateDurable(update: DurableUpdate): Promise<Result<readonly DurableAllocation[]>>;
}
