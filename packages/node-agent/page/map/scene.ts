/** The layout of one pool, in map units. Pure. */
import {
  bitsOf,
  comparePrefix,
  overlaps,
  type Prefix,
  prefixOf,
  splitInto,
} from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/crypto';
import { type Snapshot, splitKey } from '../../src/api/map/snapshot.ts';
import { type Rect, rectOf } from './hilbert.ts';

/** One piece of the ownership view, and its place on the map. */
export interface Area {
  readonly prefix: Prefix;
  readonly rect: Rect;
  readonly owner: MemberId;
  readonly isDisputed: boolean;
  /** An id shared by consecutive pieces with the same owner, which touch on the map. */
  readonly run: number;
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
  readonly blocks: readonly Block[];
  /** The addresses in use that other members reported. A total also covers blocks that did not fit into the report. */
  readonly reportedUse?: ReadonlyMap<MemberId, number>;
}

/** Lays out the named pool. Returns undefined if the snapshot has no such pool. */
export function sceneOf(snapshot: Snapshot, name: string): Scene | undefined {
  const about = snapshot.pools[name];
  if (about === undefined) return undefined;
  const pool = prefixOf(about.prefix);
  const areas = areasOf(snapshot.pieces, name, pool);
  const blocks = Object.entries(snapshot.blocks).flatMap(([key, row]): Block[] => {
    const { pool: where, prefix: cidr } = splitKey(key);
    if (where !== name) return [];
    const { use, closed: isClosed = false, used, size } = row;
    const prefix = prefixOf(cidr);
    return [{ prefix, cidr, rect: rectOf(pool, prefix), use, isClosed, used, size }];
  });
  return { name, pool, blockLength: about.blockLength, areas, blocks };
}

function areasOf(pieces: Snapshot['pieces'], name: string, pool: Prefix): readonly Area[] {
  const own = Object.entries(pieces).flatMap(([key, piece]) => {
    const place = splitKey(key);
    return place.pool === name ? [{ ...piece, prefix: prefixOf(place.prefix) }] : [];
  });
  own.sort((a, b) => comparePrefix(a.prefix, b.prefix));
  let run = 0;
  const areas = own.map(({ prefix, owner, disputed }, at) => {
    if (own[at - 1]?.owner !== owner) run += 1;
    return { prefix, rect: rectOf(pool, prefix), owner, isDisputed: disputed, run };
  });
  return areas.sort((a, b) => (a.owner < b.owner ? -1 : a.owner > b.owner ? 1 : 0));
}

/** Returns the fraction of the pool that each member owns, from 0 to 1. Omits members that own nothing. */
export function sharesOf({ pool, areas }: Scene): ReadonlyMap<MemberId, number> {
  const whole = areaOf(rectOf(pool, pool));
  const shares = new Map<MemberId, number>();
  for (const { owner, rect } of areas) {
    shares.set(owner, (shares.get(owner) ?? 0) + areaOf(rect) / whole);
  }
  return shares;
}

/** How many addresses of the pool a member has allocated; undefined if it has not reported. */
export function usedBy(scene: Scene, { members }: Snapshot, member: MemberId): number | undefined {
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

const cells = new WeakMap<Block, readonly Rect[]>();

/** Where each address of a block lies. */
export function cellsOf({ pool }: Scene, block: Block): readonly Rect[] {
  const known = cells.get(block);
  if (known !== undefined) return known;
  const bits = bitsOf(block.prefix.family);
  const made = Array.from(splitInto(block.prefix, bits), (address) => rectOf(pool, address));
  cells.set(block, made);
  return made;
}
