/** What a pool is, as plain data. */
import type { AddressText, Cidr } from '../address/types.ts';

/** A named prefix that the cluster hands out. */
export interface Pool {
  readonly name: string;
  readonly prefix: Cidr;
  /** Length of one block's prefix: 26 means /26. A block has at most 256 addresses. */
  readonly blockLength: number;
  /** How addresses look to pods: the pool's prefix length and gateway, or those of each block. */
  readonly subnet: 'pool' | 'block';
  /**
   * Nodes also own the small blocks that `exclude` covers, so those exclusions can be lifted. `pool add` sets it where it fits the
   * block size. It never changes.
   */
  readonly ownsExcluded?: true;
  /** The prefixes that the pool had before it grew, the earliest first. Nodes derive this; it is never signed. */
  readonly grownFrom?: readonly Cidr[];
  /** The router that pods get instead of the pool's first usable address, or `none`: answers name no gateway. */
  readonly gateway?: AddressText | 'none';
  /** Addresses of others, which no pod may have on any network: disjoint, joined, in order. */
  readonly exclude?: readonly Cidr[];
  /** Only these addresses are allocated automatically. Each item is `FIRST-LAST`, a prefix or an address. Default: the whole pool. */
  readonly range?: readonly string[];
  /** Addresses that are allocated only on request, inside or outside the ranges. Items as in `range`. */
  readonly static?: readonly string[];
  /** No new address is allocated. Running containers keep theirs. */
  readonly disabled?: true;
  /** Only nodes of these zones allocate from the pool and keep its space. Default: all nodes. */
  readonly zone?: readonly string[];
  /** `none`: agents write no routes into this pool. */
  readonly routes?: 'none';
  /** How long a freed address is not given again. Milliseconds; default: what the agent has. */
  readonly restMs?: number;
  /** How long a freed address is kept for the name that had it: others take it last. Milliseconds; default: not at all. */
  readonly stickyMs?: number;
  /** So many percent of the pool one member may come to own, 1 to 100; default: what the agent has. */
  readonly quota?: number;
  /** Nodes get a block when fewer of its addresses than this are free there. Default of this and the next two: what the agent has. */
  readonly lowFree?: number;
  /** Nodes give empty blocks back while more than this remain free without them. */
  readonly highFree?: number;
  /** So many blocks each node keeps at hand in reserve. */
  readonly reserveBlocks?: number;
}

/** What of a pool may change while a cluster lives. */
export type PropertyName = Exclude<
  keyof Pool,
  'name' | 'prefix' | 'blockLength' | 'subnet' | 'ownsExcluded' | 'grownFrom'
>;

/** Some properties of a pool as they are from now on, each whole. `null`: the pool says nothing of it any more. */
export type Properties = {
  readonly [Name in PropertyName]?: Exclude<Pool[Name], undefined> | null;
};
