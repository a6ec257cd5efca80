/** Migrations of pools from other allocators, as JSON on the command line and the local API. Fields are only ever added. */

import type { Result } from '@hedgerow/core';
import type { Cidr } from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/internal/crypto';

/** `POST /v1/migrations`: one step in the migration of a pool. Every step may be repeated. */
export type MigrationStep = { readonly pool: string } & (
  | {
      /** Fences `range` on all nodes. Returns once every member has confirmed that. */
      readonly step: 'begin';
      /** The prefixes from which the old allocator may allocate. Default: the whole pool. */
      readonly range?: readonly Cidr[];
      /**
       * Set this if other nodes' old allocators have ranges that this node does not know. The step then fences the
       * whole pool, unless `range` is fenced already.
       */
      readonly isPartial?: boolean;
      /**
       * Set this if this node is about to import the old allocator's addresses. The step `end` is then refused until
       * the import has finished.
       */
      readonly isImport?: boolean;
      /**
       * The subnets that this node's old allocator had for itself. Those that are blocks of a pool with `subnet=block`
       * become this host's ranges, as with the option `ranges`, until the step `undo`.
       */
      readonly subnets?: readonly Cidr[];
      /** Set this to fence a pool before it is added to the cluster. It requires `range` and the operator role. */
      readonly isNewPool?: boolean;
    }
  | {
      /** The old allocator no longer runs on this node. `own` and `held` are added to what the node reported before. */
      readonly step: 'imported';
      /** Ranges that only this node's old allocator used: this node may allocate there at once. */
      readonly own?: readonly Cidr[];
      /** Addresses that are live on this node without a claim. */
      readonly held?: readonly string[];
    }
  | {
      /**
       * Adds addresses to this node's held addresses, or releases them. The agent automatically releases a held address
       * that is no longer on any interface.
       */
      readonly step: 'hold' | 'release';
      readonly held: readonly string[];
    }
  | {
      /** The old allocator is about to run on this node again. Returns once no node allocates in `range`. */
      readonly step: 'undo';
      readonly range: readonly Cidr[];
      /** Undo the import even if other nodes have allocations in `range`. */
      readonly force?: boolean;
    }
  | {
      /**
       * Lifts the fence around the range on all nodes, and drops the held addresses of departed members. Operators
       * only.
       */
      readonly step: 'end';
      /**
       * End the migration although some members never began to import, such as nodes that never ran the old allocator.
       */
      readonly force?: boolean;
      /** End the migration even if a member's import is unfinished or was undone. Implies `ignoreBlind`. */
      readonly abandon?: boolean;
      /** End the migration even if some members cannot inspect all their containers, or do not answer. */
      readonly ignoreBlind?: boolean;
    }
);

/** `GET /v1/migrations`: the latest migration of one pool. */
export interface MigrationReport {
  readonly pool: string;
  readonly state: 'open' | 'ended';
  /** Counts the migrations of the pool, from 1. */
  readonly generation: number;
  /** The prefixes from which the old allocator may allocate. Empty once the migration has ended. */
  readonly range: readonly Cidr[];
  /**
   * The prefixes that are fenced on this node: all held addresses, and `range` except for the part that only this
   * node's old allocator used.
   */
  readonly fenced: readonly Cidr[];
  /** The number of fenced addresses, capped at 2^53 - 1. */
  readonly fencedAddresses: number;
  /** The members in the migration, this node first. Departed members are listed only while they hold addresses. */
  readonly members: readonly MigratingMember[];
}

/** One member in a migration. */
export interface MigratingMember {
  readonly member: MemberId;
  readonly name: string;
  /** The progress of the member's import. `returned` means that the import was undone. */
  readonly stage: 'none' | 'importing' | 'imported' | 'returned';
  /** True once the member's plugins obey the fence. Until then, the member is granted no space of the pool. */
  readonly isConfirmed: boolean;
  /** True if the member has left, or was forgotten or revoked. */
  readonly isGone: boolean;
  /** Ranges in which only this member allocates until the migration ends. */
  readonly own: readonly Cidr[];
  /** The addresses of the member's old containers. Each stays fenced until its container ends. */
  readonly held: readonly string[];
  /**
   * The held addresses that the member's host itself uses, such as the gateway on a bridge. Absent if there are none.
   */
  readonly heldByHost?: readonly string[];
}

/** The agent's methods that migrate pools from other allocators. */
export interface MigrationMethods {
  /** For each pool that has had a migration from another allocator, the latest one. */
  migrations(): readonly MigrationReport[];
  /**
   * Takes one step in the migration of a pool, within 10 s. Codes: `bad-option`, `unknown-pool`, `not-ready`, `not-operator`,
   * `unconfirmed`, `not-migrating`, `not-imported`, `used-elsewhere`, `too-many`.
   */
  migrate(step: MigrationStep): Promise<Result<MigrationReport>>;
}
