/** The program on a machine that uses `openRanges`. */

import type { Cidr } from '../../address/types.ts';
import type { OfflineMarks } from '../../cluster/contract/index.ts';

/** @internal A call of `setPool`. */
export interface PoolCall {
  /** Undefined while the call runs. */
  readonly outcome: 'ok' | 'refused' | undefined;
}

/** @internal What a host that lost its state directory keeps of its former peer. */
interface Reinstallation {
  /** The former peer's member id. */
  readonly former: string;
  /** The ranges that the host still uses, and that the new peer has not reported yet. */
  ranges: readonly Cidr[];
  /** True once the program has ordered the end of the former peer's pins. */
  hasEndedPins?: boolean;
  /** True once it has ended only the pins that it knew. */
  hasEndedKnownPins?: boolean;
  /** A start waits until this virtual time before it continues the replacement, as for its value or an edit of its pools. */
  resumesAtMs?: number;
  /** Takes a step of the former peer's removal. */
  remove(step: 'remove' | 'end-pins' | 'end-known-pins'): void;
}

/**
 * A program that uses its ranges on its host, also while its peer is down. A call returns false if it is refused at
 * once, as while the peer is down or suspended.
 */
export interface RangeProgram {
  /** The name that the peer announces. A replacement has the name of the machine that it replaces. */
  readonly name: string;
  /** The ranges that the program uses, oldest first. Each change creates a new list. */
  readonly ranges: readonly Cidr[];
  /** The ranges of all peers in address order, as this peer knows them. Empty while it is down. */
  list(): readonly {
    /** The range. */
    readonly prefix: Cidr;
    /** The member id of the peer that has it. */
    readonly member: string;
  }[];
  /** Requests this range, or else one in each pool. The result appears in `ranges`, unless the call fails or times out. */
  requestRange(cidr?: Cidr): boolean;
  /** Stops using a range, and returns it. */
  returnRange(cidr: Cidr): boolean;
  /** @internal The ranges that an outdated disk has shown to the program, before the guardians have corrected it. */
  readonly outdated: readonly Cidr[];
  /** @internal The ranges that `own()` lists. Undefined until this start has settled, and while `own()` refuses. */
  readonly own: readonly Cidr[] | undefined;
  /** @internal Ends all ranges before a leave. */
  returnAll(): boolean;
  /** @internal What `remove` would order for this name. Undefined if it refuses. */
  planRemoval(
    name: string,
    options?: { readonly now?: boolean },
  ): { readonly member: string; readonly now: boolean } | undefined;
  /** @internal Applies one setting, such as `static+=CIDR`. Signing an attempt takes `signMs` milliseconds. */
  setPool(pool: string, setting: string, signMs?: number): PoolCall;
  /** @internal The error code of the last request that has ended. Undefined if it succeeded. */
  readonly lastRefusal: string | undefined;
  /** @internal Set on a reinstalled host before its first start. */
  replaces: Reinstallation | undefined;
  /** @internal Gives the peer another name, from its next start. */
  rename(name: string): void;
  /** @internal True if the peer stores this record of its offline blocks without a sync. */
  isSyncedLater(marks: OfflineMarks): boolean;
}
