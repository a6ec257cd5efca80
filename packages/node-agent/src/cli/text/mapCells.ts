/** Cuts a pool into equal cells, and says of each who has it and how it is used. Pure. */
import { type Prefix, prefixOf, sizeOf } from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/crypto';
import type { BlockUse, MapPiece, NodeReport, PoolMap } from '../../contract/status.ts';

/** One cell of a picture. */
export interface Cell {
  /** Who has most of it; nobody, where it is excluded or not known. */
  readonly owner: MemberId | undefined;
  readonly disputed: boolean;
  /** Addresses in open blocks that containers have, and may have. */
  readonly used: number;
  readonly usable: number;
  /** Containers have addresses there that are not allocated automatically. Their blocks count in neither number. */
  readonly isWithheld: boolean;
  /** A part of it was a forgotten member's, and rests. */
  readonly rests: boolean;
}

/** Something that lies somewhere in a pool. */
interface Placed<T> {
  readonly start: bigint;
  readonly end: bigint;
  readonly what: T;
}

/** `count` cells, each a power of two of addresses. `nodes`: what members say of their blocks. */
export function cellsOf(
  pool: PoolMap,
  count: number,
  nodes: readonly NodeReport[] = [],
): readonly Cell[] {
  const prefix = prefixOf(pool.prefix);
  const size = sizeOf(prefix) / BigInt(count);
  const told = nodes.flatMap((node) => node.told?.pools ?? []).filter((p) => p.pool === pool.name);
  const blocks = placed(told.flatMap((each) => each.blocks));
  const pieces = placed(pool.pieces);
  const nextPieces = sweeper(pieces);
  const nextBlocks = sweeper(blocks);
  return Array.from({ length: count }, (_, index) => {
    const start = prefix.value + size * BigInt(index);
    const end = start + size;
    return { ...ownerOf(nextPieces(start, end), start, end), ...useOf(nextBlocks(start, end)) };
  });
}

function placed<T extends { readonly prefix: string }>(all: readonly T[]): readonly Placed<T>[] {
  return all
    .map((what) => {
      const prefix: Prefix = prefixOf(what.prefix);
      return { start: prefix.value, end: prefix.value + sizeOf(prefix), what };
    })
    .sort((a, b) => (a.start < b.start ? -1 : 1));
}

/** Gives what lies in one cell after the other: both are walked once, side by side. */
function sweeper<T>(
  all: readonly Placed<T>[],
): (start: bigint, end: bigint) => readonly Placed<T>[] {
  let from = 0;
  return (start, end) => {
    while ((all[from]?.end ?? start + 1n) <= start) from += 1;
    let to = from;
    while ((all[to]?.start ?? end) < end) to += 1;
    return all.slice(from, to);
  };
}

function ownerOf(
  pieces: readonly Placed<MapPiece>[],
  from: bigint,
  to: bigint,
): Pick<Cell, 'owner' | 'disputed'> {
  const amounts = new Map<MemberId, bigint>();
  for (const { start, end, what } of pieces) {
    const part = (end < to ? end : to) - (start > from ? start : from);
    amounts.set(what.owner, (amounts.get(what.owner) ?? 0n) + part);
  }
  const [most] = [...amounts].sort(([, a], [, b]) => (a > b ? -1 : a < b ? 1 : 0));
  return { owner: most?.[0], disputed: pieces.some(({ what }) => what.disputed) };
}

function useOf(blocks: readonly Placed<BlockUse>[]): Omit<Cell, 'owner' | 'disputed'> {
  const committed = blocks.filter(({ what }) => what.use === 'committed');
  const open = committed.filter(({ what }) => what.used <= what.usable);
  return {
    isWithheld: open.length < committed.length,
    used: open.reduce((sum, { what }) => sum + what.used, 0),
    usable: open.reduce((sum, { what }) => sum + what.usable, 0),
    rests: blocks.some(({ what }) => what.use === 'resting'),
  };
}
