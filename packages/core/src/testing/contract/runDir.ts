/** The run directory of a simulated node, implemented by a model or by the real claims code. */
import type { Cidr } from '../../address/types.ts';
import type { ObservedBinding } from '../../claims/agent/observedNames.ts';
import type { HandoverRole } from '../../claims/allocation/handover.ts';
import type { SpaceRequest } from '../../claims/messages/blockRequests.ts';
import type { NameList } from '../../claims/messages/namesFile.ts';
import type { VmQuestion, VmReport } from '../../claims/messages/vmLookups.ts';
import type { BlockStock, BlockUsage } from '../../cluster/contract/index.ts';
import type { PoolsByName } from '../../membership/pools.ts';
import type { Disk } from './disk.ts';
import type { Space } from './space.ts';

/** A change to a block, or to the usage of all blocks, since the last poll. */
export type RunEvent =
  | {
      /** Whether the block was published, opened on a peer, or withdrawn. */
      readonly type: 'published' | 'rangeOpen' | 'withdrawn';
      /** The name of the block's pool. */
      readonly pool: string;
      /** The block's prefix, in canonical form. */
      readonly prefix: Cidr;
      /** The number of the request that this event answers, or 0 if there is none. */
      readonly request?: number;
    }
  | {
      /** The block was wiped, so containers may still use addresses in it that look free. */
      readonly type: 'wiped';
      /** The name of the block's pool. */
      readonly pool: string;
      /** The block's prefix, in canonical form. */
      readonly prefix: Cidr;
      /** The number of the request that this event answers, or 0 if there is none. */
      readonly request?: number;
      /** Says which files were deleted: the block's directory, claims in it, or the counter of the block journal. */
      readonly lost: 'block' | 'entries' | 'notes';
    }
  | {
      /** An operator confirmed that no running container has an address in the wiped blocks. */
      readonly type: 'lossAccepted';
    }
  | {
      /** How many addresses of each block are in use. */
      readonly type: 'usage';
      /** The usage of every block in the run directory. */
      readonly blocks: readonly BlockUsage[];
    }
  | {
      /** The result of closing a block for a handover. */
      readonly type: 'lent';
      /** The name of the block's pool. */
      readonly pool: string;
      /** The block's prefix, in canonical form. */
      readonly prefix: Cidr;
      /** The number of the request that this event answers, or 0 if there is none. */
      readonly request?: number;
      /** The block is closed, and a pod of the migrating VM has its address. */
      readonly isUsedByVm: boolean;
    };

/** The dependencies of a run directory. */
export interface RunDirParts {
  /** Turns addresses into numbers. */
  readonly space: Space;
  /** The agent's database. It stores the block journal, which is rolled back with it. */
  readonly disk: Disk;
  /** The number of the machine. No two machines share a boot id. */
  readonly machine: number;
  /** Wall clock of the machine, milliseconds. */
  readonly wallMs: () => number;
  /** Returns a random number from 0 to 1. */
  readonly random: () => number;
}

/** The run directory of one machine, as its agent and its containers use it. */
export interface RunDir {
  /**
   * For the agent: sets the target state of a block. `poll` reports the outcome, but closing takes effect immediately.
   * - `isNew`: the block was in reserve until now.
   * - `skipsCooldown`: the block's address moves to another node with its sticky name.
   * - `handover`: the block closes for a handover. The built-in model does not support that.
   * - `request`: the number that later events about this block carry.
   */
  aim(
    goal: 'publish' | 'withdraw' | 'close' | 'reopen',
    pool: string,
    prefix: Cidr,
    isNew?: boolean,
    skipsCooldown?: boolean,
    handover?: HandoverRole,
    request?: number,
  ): void;
  /** Agent: moves blocks towards their target states, and returns the changes. */
  poll(nowMs: number): readonly RunEvent[];
  /**
   * Agent: the free addresses in a pool's blocks right now, outside `excluded`. Without this method, the agent reports
   * the counts of its last poll to other nodes.
   */
  stock?(pool: string, excluded: readonly Cidr[], nowMs: number): readonly BlockStock[];
  /** A new agent process opens the same directory and block journal. Returns the blocks that it finds. */
  agentStarted(): readonly BlockUsage[];
  /** Agent: sets the pool properties that plugins use from their next call. */
  setPools(pools: PoolsByName): void;
  /** Plugin: allocates one address from each pool, all or none. Also returns undefined if the attachment already has addresses. */
  add(
    attachment: string,
    pools: readonly string[],
    nowMs: number,
    more?: {
      /** The container's sticky name. */
      readonly name: string | undefined;
      /** @internal The address that the container requests. */
      readonly requested?: number | undefined;
      /** The only blocks from which the ADD may allocate. Default: all open blocks. */
      readonly onlyBlocks?: readonly Cidr[] | undefined;
      /** The ADD will not be tried again. */
      readonly isLast: boolean;
      /** An output list, to which the run directory appends the addresses that the container waits for. */
      readonly awaited: SpaceRequest[];
      /**
       * An output: the run directory may set this to the pool that had no free address. The container then requests no
       * space in the pools that follow that one.
       */
      lacking?: string;
      /**
       * @internal An output: true while a VM's pod waits for the agent to report where the VM runs, and not for space.
       */
      isAsking?: boolean;
    },
  ): readonly number[] | undefined;
  /** @internal Lists for the agent the used and released addresses in pools whose sticky names move between nodes. */
  seenNames?(): readonly ObservedBinding[];
  /** @internal Agent: sets the addresses that each pool keeps for names that move between nodes. */
  setNames?(lists: ReadonlyMap<string, NameList>): void;
  /** @internal Agent: the pending questions of ADDs about where their VMs run. */
  vmQuestions?(): readonly VmQuestion[];
  /** @internal Agent: answers an ADD's question about where its VM runs. */
  setVmReport?(id: string, report: VmReport): void;
  /** Plugin: releases an attachment's addresses and returns them. */
  del(attachment: string, nowMs: number): readonly number[];
  /** The addresses that an attachment has. */
  held(attachment: string): readonly number[];
  /** Simulates a reboot, which discards the directory and this boot's block journal. */
  reboot(): void;
  /** Deletes the directory while containers are running. */
  wipe(): void;
  /** Simulates a cleanup job that deletes the run directory's symlinks, but no directories, while containers run. */
  tidy(): void;
  /** True while a change of a block needs another `poll`. */
  readonly isWaiting: boolean;
}
