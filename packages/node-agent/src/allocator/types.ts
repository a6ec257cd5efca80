/** What a program asks for, and what it gets. */
import type { Refusal, Result } from '@hedgerow/core';
import type { RequestRefusal } from '@hedgerow/core/book';
import type { AttachRefusal, HostRefusal } from '@hedgerow/core/claims';

/** Who holds an address: any text without `/`, `:` or spaces, or an interface of a container. */
export type AttachmentId =
  | string
  | {
      /** Id of the container. */
      readonly container: string;
      /** Name of its interface; where only a text is given: `lib0`. */
      readonly interface: string;
    };

/** What is wanted of some pools. */
export interface AddressWish {
  /** These addresses and no others, with or without a prefix length: at most one of each pool. */
  readonly requested?: readonly string[];
  /** Addresses and prefixes that must not be given. */
  readonly exclude?: readonly string[];
  /** How long to wait for a new block where no address is free. Default 5 s. */
  readonly waitMs?: number;
  /** Ends the waiting: the refusal is `aborted`. */
  readonly signal?: AbortSignal;
}

/** What `Allocator.allocate` takes. */
export interface Wish extends AddressWish {
  /** Who gets the addresses. Asked again for the same it answers the same. */
  readonly attachment: AttachmentId;
  /** One address of each, all or none. */
  readonly pools: readonly string[];
  /** Under this name it gets the addresses again that it had last, where pools keep such (`sticky=10m`) and they are free. */
  readonly stickyName?: string;
  /** The name that `hedgerow addr ls` shows for the holder: `namespace/pod`. */
  readonly pod?: string;
  /**
   * Path of the network namespace that the addresses are set in. Once it is gone for sure the agent frees them, whether or not
   * somebody releases them.
   */
  readonly netns?: string;
}

/** An address that was given. */
export interface Allocation {
  /** Canonical text. */
  readonly address: string;
  /** With the prefix length that containers see. */
  readonly cidr: string;
  /** Undefined where the pool has none. */
  readonly gateway: string | undefined;
  readonly pool: string;
}

/** An address with who holds it. */
export interface Held extends Allocation {
  readonly attachment: Exclude<AttachmentId, string>;
  /** When its holder got or gave back something last: wall clock, milliseconds since the epoch. */
  readonly changedMs: number;
}

/** Who has an address, under whatever name of a network. */
export interface Holder {
  readonly network: string;
  readonly attachment: Exclude<AttachmentId, string>;
}

/** A pool that addresses may be given of. */
export interface OpenPoolInfo {
  readonly name: string;
  /** Canonical text. */
  readonly prefix: string;
  /** Whether containers see the whole pool as their subnet, or a block of it. */
  readonly subnet: 'pool' | 'block';
  /** Where one gateway serves the whole pool. */
  readonly gateway: string | undefined;
}

/**
 * Why nothing was given. After each of them the attachment holds what it held before.
 *
 * - What is wanted is wrong: `bad-option`, `bad-name`, `bad-request`, `bad-exclude`, `unknown-pool`, `outside` of the pools,
 *   `reserved`, `excluded`, `two-in-one-pool`.
 * - It cannot be had: `no-space`, `taken` by another, `not-here` on this node, `held`: the attachment has others.
 * - Later, perhaps: `not-started`, `silent`, `cancelled` by a release, `aborted` by the signal, `stopped`.
 * - Somebody must look at the machine: `io`, `tidied`, `unsafe-run-directory`, `other-layout`.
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

/** What `openAllocator` takes. */
export interface AllocatorOptions {
  /**
   * Under this name all that is allocated here stands; nothing of another is listed or freed. Take one that no CNI network
   * of the machine has: a runtime that tidies up after that network would free these addresses too.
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

/** Gives and frees addresses under one name. Several processes may have one each. */
export interface Allocator {
  /** The run directory that it works on. */
  readonly runDir: string;
  /** One address of each pool. Waits for a block if none is free. */
  allocate(wish: Wish): Promise<Result<readonly Allocation[], AllocationRefusal>>;
  /**
   * Frees what an attachment holds, or one address; of both, the address if that attachment holds it. Answers what it freed:
   * nothing where nothing was held, which is no refusal.
   */
  release(
    held:
      | { readonly attachment: AttachmentId; readonly address?: string }
      | { readonly address: string },
  ): Result<readonly Held[], AllocationRefusal>;
  /** All that is held under this name, on this machine. */
  list(): Result<readonly Held[], AllocationRefusal>;
  /** Who has an address on this machine, the CNI plugin's containers included; undefined where nobody has. */
  holder(address: string): Result<Holder | undefined, AllocationRefusal>;
  /**
   * Which pool would give this address if it were requested now. Codes: as `allocate` would refuse it. Claims nothing, so another
   * may be faster. `from`: the node that has its block, and must give that first.
   */
  probe(
    address: string,
  ): Result<{ readonly pool: string; readonly from?: string }, AllocationRefusal>;
  /**
   * Has the blocks of these addresses opened on this machine, other nodes' too where these do not use them. Claims nothing. Ends
   * once all are open, or two seconds after the last one that came; `probe` tells which did.
   */
  prepare(addresses: readonly string[]): Promise<void>;
  /** All pools of the cluster. */
  pools(): Result<readonly OpenPoolInfo[], AllocationRefusal>;
}
