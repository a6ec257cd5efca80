/** The state of sticky names whose addresses follow them between nodes, and queries on it for other modules. */

import type { Cidr } from '../../address/types.ts';
import type { ObservedBinding } from '../../claims/agent/observedNames.ts';
import type { VmAddress, VmQuestion, VmReport } from '../../claims/messages/vmLookups.ts';
import type { MemberId } from '../../crypto/types.ts';
import type { PoolsByName } from '../../membership/pools.ts';
import type { NameBinding, Piece } from '../contract/index.ts';

/** An address that a container on this node waits for. Times are monotonic milliseconds. */
interface AwaitedAddress extends Piece {
  readonly sinceMs: number;
  readonly untilMs: number;
  /** When this node next requests the address's block. */
  askAtMs: number;
  /** True if the address is kept for another sticky name, and is requested only because the pool has no other. */
  readonly isLastResort: boolean;
  /**
   * True for a last-resort address that was already open on this node when it was chosen. A container that does not
   * claim it waits for another pool, so this node must not keep it from other nodes.
   */
  readonly isHere?: boolean;
  /** Only with `isLastResort`: the prefixes that the waiting container cannot use. */
  readonly excluded?: readonly Cidr[] | undefined;
}

/** The search for the running pods of a VM. Times are monotonic milliseconds. */
export interface VmLookup {
  readonly question: VmQuestion;
  readonly sinceMs: number;
  askAtMs: number;
  /** How many times this node has asked its peers about the VM. */
  rounds: number;
  answers: ReadonlyMap<MemberId, readonly VmAddress[]>;
  /** The result of the search for the VM's pods, once it has ended. */
  report?: VmReport;
}

/** The table of sticky names, with its timers. Maps of addresses are keyed by `blockKey`. */
export interface NameState {
  /** The latest binding to a sticky name, for every address that has had one. */
  readonly bindings: Map<string, NameBinding>;
  /** The unexpired bindings, one for each name. Each change replaces the map instead of mutating it. */
  kept: ReadonlyMap<string, NameBinding>;
  /** The addresses of sticky names that the agent last found in the run directory, and when it read them. */
  seen: { readonly addresses: readonly ObservedBinding[]; readonly atMs: number } | undefined;
  /** The wall-clock time of the last reading of the run directory that `bindings` reflect. */
  seenAtMs: number;
  readonly awaited: Map<string, AwaitedAddress>;
  /** The lookups of VMs' running pods, by the id of their question. */
  lookups?: ReadonlyMap<string, VmLookup>;
  /** For each sticky address requested as a last resort: when its owner last refused it for a persistent reason. */
  readonly refusedAtMs?: Map<string, number>;
  /**
   * For each pool in which containers wait for any address: since when no block has arrived (`sinceMs`), and the times
   * of the first and the last request since then.
   */
  readonly shortages: Map<
    string,
    { readonly sinceMs: number; readonly firstMs?: number; readonly lastMs: number }
  >;
  /** The pools that `kept` was computed for. */
  pools: PoolsByName | undefined;
  /** When `bindings` are next compared with this node's addresses, and `kept` is computed again. */
  dueAtMs: number;
  /** When the hash of the table of sticky names is next sent to a peer. */
  compareAtMs: number;
  /** When each peer last got the whole table of sticky names. */
  readonly sentAtMs: Map<MemberId, number>;
}

interface WithStickyNames {
  readonly names?: {
    readonly kept: ReadonlyMap<string, unknown>;
    readonly awaited: ReadonlyMap<string, { readonly isHere?: boolean }>;
  };
}

/**
 * True for a block whose one address is kept for a name. It is not free space, and moves only on a request for that
 * very block.
 */
export function isSticky({ names }: WithStickyNames, pool: string, prefix: Cidr): boolean {
  return names?.kept.has(`${pool} ${prefix}`) === true;
}

/** True while a container on this node waits for the sticky address of this block, which no other node then gets. */
export function isStickyAwaited({ names }: WithStickyNames, pool: string, prefix: Cidr): boolean {
  const awaited = names?.awaited.get(`${pool} ${prefix}`);
  return awaited !== undefined && !awaited.isHere;
}
