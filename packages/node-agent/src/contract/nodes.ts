/** What a node tells about all members, itself among them: `nodes` of `status --json` and `map --json`. */
import type { MemberId } from '@hedgerow/core/crypto';
import type { HoldingStatus } from './status.ts';

/** A member as this node sees it. */
export interface NodeReport {
  readonly member: MemberId;
  readonly name: string;
  /** Failure domain, or ''. */
  readonly zone: string;
  /**
   * - `here`: this node.
   * - `connected`: reachable.
   * - `silent`: not connected to this node.
   * - `gone`: it left or was forgotten, but still runs or owns space.
   * - `apart`: not connected, because it is not one of this node's direct peers.
   */
  readonly state: 'here' | 'connected' | 'silent' | 'gone' | 'apart';
  /** The multiaddrs that it advertises. */
  readonly dial: readonly string[];
  /** How many addresses it owns in each pool, according to this node. Capped at 2^53 - 1. */
  readonly owned: readonly { readonly pool: string; readonly addresses: number }[];
  /** The status that it just reported. Absent if it did not reply. */
  readonly told?: NodeTold;
}

/** The status that a member reports about itself. */
export interface NodeTold {
  readonly version: string;
  /** The uptime of its agent. */
  readonly upMs: number;
  /** How far its clock is ahead of this node's; negative if it is behind. The error is at most half the round-trip time. */
  readonly clockAheadMs: number;
  readonly pools: readonly PoolUse[];
}

/** How a member uses its part of a pool. */
export interface PoolUse {
  readonly pool: string;
  /** The number of allocated addresses. */
  readonly used: number;
  /** The number of free addresses in open blocks, which can be allocated immediately. */
  readonly free: number;
  /** Its holdings in the pool. Another member reports at most 1,024 across all pools, and omits reserve first. */
  readonly blocks: readonly BlockUse[];
}

/** One block, or a prefix in reserve or in hold-down. */
export interface BlockUse extends Pick<HoldingStatus, 'prefix' | 'use' | 'closed' | 'used'> {
  /** The number of addresses that can be allocated, now or once it is open. Capped at 2^53 - 1. */
  readonly usable: number;
}

/** What a member said of its blocks, for the live map. */
export interface UseTold {
  readonly member: MemberId;
  /** It said so this long ago. */
  readonly ageMs: number;
  /** None where it gives no answer any more. */
  readonly pools: readonly PoolUse[];
}

/** An alarm as its node reports it to other members. A node of a later version may report codes that this one does not know. */
export interface NodeAlarm {
  readonly code: string;
  readonly message: string;
}
