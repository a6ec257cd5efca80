/** The layout of one pool, in map units. Pure. */
import {
  bitsOf,
  comparePrefix,
  covers,
  mergePrefixes,
  overlaps,
  type Prefix,
  prefixOf,
  splitInto,
} from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { keyOf, type Snapshot, splitKey } from '../../src/map/snapshot.ts';
import { type Rect, rectOf } from './hilbert.ts';

/** One piece of the ownership view, and its place on the map. */
export interface Area {
  readonly prefix: Prefix;
  readonly rect: Rect;
  readonly owner: MemberId;
  readonly isDisputed: boolean;
  /** An id shared by consecutive pieces with the same owner, which touch on the map. */
  readonly groupId: number;
}

/** A holding: one block that is or was in use, or a piece in reserve. */
export interface Block {
  readonly prefix: Prefix;
  /** `prefix` as a string. */
  readonly cidr: string;
  readonly rect: Rect;
  readonly use: 'reserve' | 'committed' | 'resting';
  /** True if the block allocates no new addresses. */
  readonly isClosed: boolean;
  readonly used: number;
  readonly size: number;
  /** The addresses that are neither reserved nor excluded. */
  readonly usable: number;
  /** The member that reported the block, and when. Undefined for the local node's blocks. */
  readonly reportedBy?: { readonly member: MemberId; readonly atMs: number } | undefined;
}

/** Everything that the map draws of one pool. */
export interface Scene {
  readonly name: string;
  readonly pool: Prefix;
  readonly blockLength: number;
  /** Sorted by owner, so that the painter sets each colour once. */
  readonly areas: readonly Area[];
  /** In a pool with a range for each host: what is drawn instead of `areas`, in the same order. The rest is spare. */
  readonly rangeAreas?: readonly Area[];
  /** The spare space that the pool excludes, and all spare blocks that are not free. */
  readonly excluded: readonly Prefix[];
  readonly withheld: readonly Prefix[];
  readonly blocks: readonly Block[];
  /** The addresses in use that other members reported. A total also covers blocks that did not fit into the report. */
  readonly reportedUse?: ReadonlyMap<MemberId, number>;
}

/** Lays out the named pool. Returns undefined if the snapshot has no such pool. */
export function sceneOf(snapshot: Snapshot, name: string): Scene | undefined {
  const poolInfo = snapshot.pools[name];
  if (poolInfo === undefined) return undefined;
  const pool = prefixOf(poolInfo.prefix);
  const areas = areasOf(snapshot.pieces, name, pool);
  const blocks = Object.entries(snapshot.blocks).flatMap(([key, row]): Block[] => {
    const { pool: poolName, prefix: cidr } = splitKey(key);
    if (poolName !== name) return [];
    const { use, closed: isClosed = false, used, size, usable = size } = row;
    const prefix = prefixOf(cidr);
    return [{ prefix, cidr, rect: rectOf(pool, prefix), use, isClosed, used, size, usable }];
  });
  const excluded = mergePrefixes((poolInfo.excluded ?? []).map(prefixOf));
  const withheld = (poolInfo.withheld ?? []).map(prefixOf);
  const { blockLength } = poolInfo;
  const scene = { name, pool, blockLength, areas, excluded, withheld, blocks };
  return poolInfo.hasRanges
    ? { ...scene, rangeAreas: rangeAreasOf(scene, snapshot.ranges) }
    : scene;
}

/** The ranges in each area. An area stays whole if it is disputed, or its owner may have unlisted ranges. */
function rangeAreasOf({ name, pool, areas }: Scene, ranges: Snapshot['ranges']): readonly Area[] {
  return areas.flatMap((area) => {
    const own = ranges[keyOf(name, area.owner)];
    if (area.isDisputed || own?.isIncomplete) return area;
    return (own?.ranges ?? [])
      .map(prefixOf)
      .filter((range) => overlaps(range, area.prefix))
      .map((prefix) => ({ ...area, prefix, rect: rectOf(pool, prefix) }));
  });
}

/**
 * What a spare place in a pool of ranges is. Undefined in other pools, and for a place with a range or with a block
 * that is known to be open or in hold-down.
 */
export function spareUseAt(
  { rangeAreas, excluded, withheld, blocks }: Scene,
  place: Prefix,
): 'excluded' | 'reserved' | 'partly free' | 'free' | undefined {
  if (rangeAreas === undefined) return undefined;
  const taken = [...rangeAreas, ...blocks.filter(({ use }) => use !== 'reserve')];
  if (taken.some(({ prefix }) => overlaps(prefix, place))) return undefined;
  if (excluded.some((prefix) => covers(prefix, place))) return 'excluded';
  if (withheld.some((prefix) => covers(prefix, place))) return 'reserved';
  const isPartly = [...excluded, ...withheld].some((prefix) => overlaps(prefix, place));
  return isPartly ? 'partly free' : 'free';
}

function areasOf(pieces: Snapshot['pieces'], name: string, pool: Prefix): readonly Area[] {
  const poolPieces = Object.entries(pieces).flatMap(([key, piece]) => {
    const place = splitKey(key);
    return place.pool === name ? [{ ...piece, prefix: prefixOf(place.prefix) }] : [];
  });
  poolPieces.sort((a, b) => comparePrefix(a.prefix, b.prefix));
  let groupId = 0;
  const areas = poolPieces.map(({ prefix, owner, disputed }, at) => {
    if (poolPieces[at - 1]?.owner !== owner) groupId += 1;
    return { prefix, rect: rectOf(pool, prefix), owner, isDisputed: disputed, groupId };
  });
  return areas.sort((a, b) => (a.owner < b.owner ? -1 : a.owner > b.owner ? 1 : 0));
}

/** Returns the fraction of the pool that each member owns, from 0 to 1. Omits members that own nothing. */
export function sharesOf({ pool, areas }: Scene): ReadonlyMap<MemberId, number> {
  const poolArea = areaOf(rectOf(pool, pool));
  const shares = new Map<MemberId, number>();
  for (const { owner, rect } of areas) {
    shares.set(owner, (shares.get(owner) ?? 0) + areaOf(rect) / poolArea);
  }
  return shares;
}

/** How many addresses of the pool a member has allocated; undefined if it has not reported. */
export function usedAddressCount(
  scene: Scene,
  { members }: Snapshot,
  member: MemberId,
): number | undefined {
  if (members[member]?.health !== 'here') return scene.reportedUse?.get(member);
  return scene.blocks.reduce(
    (sum, { reportedBy, used }) => (reportedBy === undefined ? sum + used : sum),
    0,
  );
}

function areaOf({ width, height }: Rect): number {
  return width * height;
}

/** The areas that overlap a prefix. */
export function areasAt({ areas }: Scene, place: Prefix): readonly Area[] {
  return areas.filter(({ prefix }) => overlaps(prefix, place));
}

/** A block with more addresses is drawn only as a fill level, because a /64 cannot be listed. */
const maxCells = 256;

/** True if the map draws the block's addresses when it is zoomed in. Other members report only counts. */
export function hasCells({ reportedBy, size }: Block): boolean {
  return reportedBy === undefined && size <= maxCells;
}

const cellRectCache = new WeakMap<Block, readonly Rect[]>();

/** Where each address of a block lies. */
export function cellRects({ pool }: Scene, block: Block): readonly Rect[] {
  const cached = cellRectCache.get(block);
  if (cached !== undefined) return cached;
  const bits = bitsOf(block.prefix.family);
  const rects = Array.from(splitInto(block.prefix, bits), (address) => rectOf(pool, address));
  cellRectCache.set(block, rects);
  return rects;
}
