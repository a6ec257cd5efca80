/** The run directory of a simulated node, implemented by a model or by the real claims code. */
import type { Cidr } from '../../address/types.ts';
import type { SeenName } from '../../claims/agent/seenNames.ts';
import type { HandoverRole } from '../../claims/allocation/handover.ts';
import type { NameList } from '../../claims/messages/namesFile.ts';
import type { VmQuestion, VmReport } from '../../claims/messages/vmLookups.ts';
import type { SpaceWish } from '../../claims/messages/wanted.ts';
import type { BlockStock, BlockUsage } from '../../cluster/contract/index.ts';
import type { PoolsByName } from '../../membership/pools.ts';
import type { Disk } from './disk.ts';
import type { Space } from './space.ts';

/** A change to a block, or to the usage of all blocks, since the last poll. */
export type RunEvent =
  | {
      /** What became of the block. */
      readonly type: 'published' | 'withdrawn';
      /** Name of its pool. */
      readonly pool: string;
      /** The block, canonical. */
      readonly prefix: Cidr;
      /** The number of the request that it answers, or 0 if there is none. */
      readonly request?: number;
    }
  | {
      /** Containers may use addresses of the block that look free. */
      readonly type: 'wiped';
      /** Name of its pool. */
      readonly pool: string;
      /** The block, canonical. */
      readonly prefix: Cidr;
      /** The number of the request that it answers, or 0 if there is none. */
      readonly request?: number;
      /** What was lost: the block, entries in it, or the number that ties it to the block journal. */
      readonly lost: 'block' | 'entries' | 'notes';
    }
  | {
      /** An operator confirmed that no running container has an address in the wiped blocks. */
      readonly type: 'lossAccepted';
    }
  | {
      /** How many addresses of each block are in use. */
      readonly type: 'usage';
      /** All blocks that are there. */
      readonly blocks: readonly BlockUsage[];
    }
  | {
      /** The result of closing a block for a handover. */
      readonly type: 'lent';
      /** Name of its pool. */
      readonly pool: string;
      /** The block, canonical. */
      readonly prefix: Cidr;
      /** The number of the request that it answers, or 0 if there is none. */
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
  /** From 0 to 1. */
  readonly random: () => number;
}

/** The run directory of one machine, as its agent and its containers use it. */
export interface RunDir {
  /**
   * Agent: sets the target state of a block. `poll` reports the outcome, but closing takes effect immediately. `isNew`: the block
   * was in reserve until now. `skipsCooldown`: its address moves with its name. `handover`: why it closes; the built-in model has none.
   * `request`: the number that answers about this block name from now on.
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
  /** Agent: the free addresses in a pool's blocks right now, outside `excluded`. Without it, surveys are answered from the last poll. */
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
      /** The ADD will not be tried again. */
      readonly isLast: boolean;
      /** The run directory adds the addresses that the container waits for. */
      readonly awaited: SpaceWish[];
      /** The run directory may name the pool that had no address. The container then requests nothing of later pools. */
      lacking?: string;
      /** @internal The run directory sets this while a VM's pod needs the agent's report, and no space. */
      isAsking?: boolean;
    },
  ): readonly number[] | undefined;
  /** @internal Agent: the used and released addresses of pools that follow names. The built-in model knows no names. */
  seenNames?(): readonly SeenName[];
  /** @internal Agent: sets the addresses that each of those pools keeps for names. */
  setNames?(lists: ReadonlyMap<string, NameList>): void;
  /** @internal Agent: what the ADDs of VMs ask. */
  vmQuestions?(): readonly VmQuestion[];
  /** @internal Agent: answers one of them. */
  setVmReport?(id: string, report: VmReport): void;
  /** Plugin: releases an attachment's addresses and returns them. */
  del(attachment: string, nowMs: number): readonly number[];
  /** What an attachment holds. */
  held(attachment: string): readonly number[];
  /** Simulates a reboot, which discards the directory and this boot's block journal. */
  reboot(): void;
  /** Deletes the directory while containers are running. */
  wipe(): void;
  /** Deletes all links, but no directories, while containers are running. */
  tidy(): void;
  /** True while something waits for a later `poll`. */
  readonly isWaiting: boolean;
}
