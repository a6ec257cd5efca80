/** Counts the ranges of a pool from one member's list, without asking any other member. */
import {
  type Cidr,
  formatPrefix,
  mergePrefixes,
  type Prefix,
  prefixOf,
  subtract,
} from '../address/index.ts';
import { bookPool, withheldSpans } from '../book/index.ts';
import { departedPins, keepsRanges } from '../cluster/blocks/index.ts';
import type { Piece } from '../cluster/contract/index.ts';
import { fencedPrefixes } from '../cluster/state/index.ts';
import { unchoosableBlocks } from '../cluster/supply/index.ts';
import type { Pool } from '../pool/types.ts';
import { prefixesOf } from '../spans/index.ts';
import type { RangeKeeper } from './keeper.ts';
import { listRanges } from './list.ts';

type Node = Pick<RangeKeeper['ports'], 'state' | 'env'>;

/** How full a pool is, in ranges. */
export interface RangeCounts {
  /** The ranges that members have, or that removed peers keep unused. */
  readonly used: number;
  /** The ranges that peers can still get without naming them. Beyond 2^53, the count is approximate. */
  readonly free: number;
}

/** Counts the used and the free ranges of a pool. */
export function countRanges(keeper: RangeKeeper, pool: Pool): RangeCounts {
  const listed = listRanges(keeper);
  return {
    used: usedRanges(keeper.ports, pool, listed).size,
    free: countBlocks(freeRangeSpace(keeper.ports, pool, listed), pool.blockLength),
  };
}

/** The space in which members can still get ranges without naming them. `listed` are the ranges of all members. */
export function freeRangeSpace(
  node: Node,
  pool: Pool,
  listed: readonly Piece[],
): readonly Prefix[] {
  const unavailable = [...usedRanges(node, pool, listed), ...unavailableBlocks(node.state, pool)];
  return subtract(prefixOf(pool.prefix), unavailable.map(prefixOf)).filter(
    ({ length }) => length <= pool.blockLength,
  );
}

/** A peer takes no block with a withheld address. A host takes any block that has a usable one. */
function unavailableBlocks(state: Node['state'], pool: Pool): readonly Cidr[] {
  if (!keepsRanges(state, pool)) return unchoosableBlocks(state, pool);
  const layout = bookPool(pool);
  const withheld = mergePrefixes([
    ...(layout.excluded ?? []),
    ...withheldSpans(layout).flatMap(prefixesOf),
    ...fencedPrefixes(state, pool.name),
  ]);
  return withheld.filter(({ length }) => length <= pool.blockLength).map(formatPrefix);
}

/** Counts the whole blocks in disjoint prefixes. Beyond 2^53, the count is approximate. */
export function countBlocks(space: readonly Prefix[], blockLength: number): number {
  return space
    .filter(({ length }) => length <= blockLength)
    .reduce((sum, { length }) => sum + 2 ** (blockLength - length), 0);
}

function usedRanges({ env }: Node, pool: Pool, listed: readonly Piece[]): ReadonlySet<Cidr> {
  const taken = [...listed, ...departedPins(env).flatMap(({ blocks }) => blocks)];
  return new Set(taken.filter((each) => each.pool === pool.name).map(({ prefix }) => prefix));
}
