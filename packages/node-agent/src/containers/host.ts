/** What a member has while it serves containers. Only `createHost.ts` builds it. */

import type { Address } from '@hedgerow/core/address';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { Parts } from '../member/runtime/parts.ts';
import type { FindingsStore } from './findings.ts';
import type { Routing } from './routing.ts';
import type { DurableAddresses, RunDirectory } from './rundir/index.ts';

/** A member with a run directory. `WatchedHost` adds the tasks that watch it. */
export interface Host extends Parts {
  readonly bootId: string;
  /** The current pools for containers. An authority may change them at any time. */
  readonly pools: readonly Pool[];
  readonly runDirectory: RunDirectory;
  readonly durable: DurableAddresses;
  readonly findings: FindingsStore;
  readonly poolFiles: PoolFiles;
  /**
   * The addresses that the hold-down probe skips. Each is excluded from its pool, and an operator has confirmed that
   * the machine which answers there is not a container of the forgotten member.
   */
  readonly probeExempt: Map<string, Address>;
  /** The feature that manages the routes or firewall rules sets this before the member starts. */
  routing?: Routing;
}

/**
 * Writes the pool files, which tell plugins what they may allocate on this host. It also reports the withheld addresses
 * to the reducer.
 */
export interface PoolFiles {
  /** Writes the pool files. Returns false if that fails. */
  write(): boolean;
  /**
   * False if the withheld addresses did not all fit into the pool files. The files then favour those in open blocks, so
   * they must be written again when another block opens.
   */
  isComplete(): boolean;
  /** False while the run directory lacks a fence that this node knows of, because a write failed. */
  isFencePublished(): boolean;
  /** Lets the block of a withheld address open while `claim` runs. Plugins still cannot allocate the address. */
  whileAdopting<T>(address: Address, claim: () => Promise<T>): Promise<T>;
}
