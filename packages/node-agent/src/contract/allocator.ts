/** The interface through which programs allocate addresses, with its requests and results. */
import type { Refusal, Result } from '@hedgerow/core';
import type { RequestRefusal } from '@hedgerow/core/internal/book';
import type { AttachRefusal, HostRefusal } from '@hedgerow/core/internal/claims';

/**
 * The holder of an address: any string of 1 to 256 bytes of UTF-8, or an interface of a container. A string that is not a valid
 * container id is listed as the container `sha256-<hex digest>`, and is the default of `pod`.
 */
export type AttachmentId =
  | string
  | {
      /** Id of the container. */
      readonly container: string;
      /** The interface name. For an attachment given as a string, it is `lib0`. */
      readonly interface: string;
    };

/** The options of an allocation. */
export interface AddressOptions {
  /** Allocate exactly these addresses, at most one per pool. A prefix length is optional. */
  readonly requested?: readonly string[];
  /** Addresses and prefixes that must not be allocated. */
  readonly exclude?: readonly string[];
  /** How long to wait for a new block if no address is free. Default: 5 s. */
  readonly waitMs?: number;
  /** Cancels the wait with code `aborted`. */
  readonly signal?: AbortSignal;
}

/** The argument of `Allocator.allocate`. */
export interface AllocationRequest extends AddressOptions {
  /** The holder of the addresses. Repeating the call for an attachment returns the same addresses. */
  readonly attachment: AttachmentId;
  /** The pools to allocate from: one address from each, all or none. */
  readonly pools: readonly string[];
  /** Maps a pool in `pools` to the pools to try, in order, when that pool has no free address. */
  readonly fallbackPools?: Readonly<Record<string, readonly string[]>>;
  /**
   * In pools with a sticky time (`sticky=10m`), allocates the addresses that this name last had. In a pool of single-address blocks
   * they come from any node, and the call is refused with `taken` or `not-here` if they cannot move. While another attachment has
   * them, this one gets other addresses, which are not kept.
   */
  readonly stickyName?: string;
  /** @internal The name by which the Docker driver's container gets its previous address on this node. */
  readonly previousName?: string;
  /** The name that `hedgerow addr ls` shows for the holder: `namespace/pod`. */
  readonly pod?: string;
  /**
   * The path of the network namespace that will use the addresses. The agent releases them once it has confirmed that the namespace
   * is gone.
   */
  readonly netns?: string;
}

/** An allocated address. */
export interface Allocation {
  /** The address in canonical form. */
  readonly address: string;
  /** The address with the prefix length that containers see. */
  readonly cidr: string;
  /** The address's gateway, or undefined if the pool has none. */
  readonly gateway: string | undefined;
  readonly pool: string;
}

/** An allocated address and its holder. */
export interface Held extends Allocation {
  readonly attachment: Exclude<AttachmentId, string>;
  /** When the holder last allocated or released an address, in milliseconds since the epoch. */
  readonly changedMs: number;
}

/** The holder of an address, in any network. */
export interface Holder {
  readonly network: string;
  readonly attachment: Exclude<AttachmentId, string>;
}

/** A pool that addresses can be allocated from. */
export interface OpenPoolInfo {
  readonly name: string;
  /** The pool's prefix in canonical form. */
  readonly prefix: string;
  /** Whether containers see the whole pool as their subnet, or a block of it. */
  readonly subnet: 'pool' | 'block';
  /** The prefix length of a block. */
  readonly blockLength: number;
  /** If the pool gives each host a range: those in which this host allocates now, in address order. */
  readonly ranges?: readonly string[];
  /** The gateway, if a single one serves the whole pool. */
  readonly gateway: string | undefined;
  /** The prefixes that the pool had before it grew. Absent if it never did. */
  readonly grownFrom?: readonly string[];
  /**
   * Present if the pool does not serve this node's zone. `node` is that zone, or '' if the node has none, and `pool`
   * lists the zones that the pool serves.
   */
  readonly outsideZone?: { readonly node: string; readonly pool: readonly string[] };
}

/**
 * Why an allocation failed. The attachment keeps what it held before.
 *
 * - The request is invalid: `bad-option`, `bad-name`, `bad-request`, `bad-exclude`, `unknown-pool`, `outside` (of the pools or their zones),
 *   `reserved`, `excluded`, `two-in-one-pool`.
 * - The address is unavailable: `no-space`, `taken` (by another attachment), `not-here` (not on this node), `held` (the attachment
 *   has other addresses).
 * - A retry may succeed: `not-started`, `silent`, `cancelled` (by a release), `aborted` (by the signal), `stopped`.
 * - An operator must check the machine: `io`, `tidied`, `unsafe-run-directory`, `other-layout`.
 */
export type AllocationRefusal = Refusal<
  | AttachRefusal['code']
  | HostRefusal['code']
  | RequestRefusal['code']
  | 'bad-option'
  | 'bad-name'
  | 'bad-exclude'
  | 'aborted'
  | 'stopped'
>;

/** Options of `openAllocator`. */
export interface AllocatorOptions {
  /**
   * The network name for all allocations. The allocator lists and releases only addresses of this network. Do not use the name of a
   * CNI network on the machine: the runtime's garbage collection would release these addresses.
   */
  readonly network: string;
  /** The run directory of the machine's agent. Default `/run/hedgerow`. */
  readonly runDir?: string;
  /**
   * For imports: requested addresses may lie in the fence of a migration. Request only addresses that containers of this machine
   * already have. Default: false.
   */
  readonly isAdopting?: boolean;
}

/** Allocates and releases addresses of one network. Several processes may each have their own. */
export interface Allocator {
  /** The run directory that this allocator uses. */
  readonly runDir: string;
  /**
   * Allocates one address from each pool that serves this node's zone. Waits for a new block if no address is free.
   *
   * **Allocations end when this machine reboots**, and other callers may then get their addresses. Use `Agent.allocateDurable` for what
   * outlives the boot, such as a WireGuard peer or a VM on another host.
   */
  allocate(wish: AllocationRequest): Promise<Result<readonly Allocation[], AllocationRefusal>>;
  /**
   * Releases an attachment's addresses, or one address. Given both, releases the address only if that attachment holds it. Returns
   * the released addresses; an empty list is not an error.
   */
  release(
    held:
      | { readonly attachment: AttachmentId; readonly address?: string }
      | { readonly address: string },
  ): Result<readonly Held[], AllocationRefusal>;
  /** All addresses of this network on this machine. */
  list(): Result<readonly Held[], AllocationRefusal>;
  /** The holder of an address on this machine, including containers of the CNI plugin. Undefined if there is none. */
  holder(address: string): Result<Holder | undefined, AllocationRefusal>;
  /**
   * Reports which pool would supply this address if it were requested now, or refuses with the code that `allocate` would. It claims
   * nothing, so another caller may get the address first. `from` is the node that must first grant its block.
   */
  probe(
    address: string,
  ): Result<{ readonly pool: string; readonly from?: string }, AllocationRefusal>;
  /**
   * Asks the agent to open the blocks of these addresses on this machine, including unused blocks of other nodes. Claims nothing.
   * Resolves when all are open, or 2 s after the last one opened; `probe` reports which did.
   */
  prepare(addresses: readonly string[]): Promise<void>;
  /** All pools of the cluster. */
  pools(): Result<readonly OpenPoolInfo[], AllocationRefusal>;
}
