/**
 * Pure arithmetic on the holdings of one estate.
 *
 * Every function keeps this invariant: holdings are disjoint, and sorted by pool and address. Holdings with the same
 * record and use are merged as far as CIDR allows, except that an open block is always a holding of its own.
 */

import {
  comparePrefix,
  covers,
  formatPrefix,
  mergePrefixes,
  overlaps,
  prefixOf,
  subtract,
  supernet,
} from '../address/index.ts';
import type { Cidr, Prefix } from '../address/types.ts';
import type { Estate, Holding, Use } from './types.ts';

/**
 * True if two holdings may merge when they are adjacent. They must have the same record and `use`. Neither may be an
 * open block, be earmarked for a handover, or have durable addresses.
 */
function canMerge(a: Holding, b: Holding): boolean {
  if (a.promisedTo !== undefined || b.promisedTo !== undefined) return false;
  if (a.durableKeys !== undefined || b.durableKeys !== undefined) return false;
  return a.pool === b.pool && a.record === b.record && a.use === b.use && a.use !== 'committed';
}

function compareHoldings(a: Holding, b: Holding): number {
  if (a.pool !== b.pool) return a.pool < b.pool ? -1 : 1;
  return comparePrefix(prefixOf(a.prefix), prefixOf(b.prefix));
}

/** Returns the prefix whose lower half is `a` and whose upper half is `b`, or undefined if there is none. */
function joinHalves(a: Cidr, b: Cidr): Cidr | undefined {
  const left = prefixOf(a);
  const right = prefixOf(b);
  const parent = supernet(left);
  if (left.length !== right.length || parent === undefined) return undefined;
  return covers(parent, right) ? formatPrefix(parent) : undefined;
}

/**
 * Sorts holdings and merges adjacent ones. Merging takes linear time, because each result is compared only with its
 * predecessor.
 */
export function normalise(holdings: readonly Holding[]): readonly Holding[] {
  const result: Holding[] = [];
  for (const next of [...holdings].sort(compareHoldings)) {
    let piece = next;
    for (let last = result.at(-1); last !== undefined; last = result.at(-1)) {
      const prefix = canMerge(last, piece) ? joinHalves(last.prefix, piece.prefix) : undefined;
      if (prefix === undefined) break;
      result.pop();
      piece = { ...piece, prefix };
    }
    result.push(piece);
  }
  return result;
}

/** Results of `splitHolding`, which are known to be sorted and merged. */
const knownNormalisedLists = new WeakSet<readonly Holding[]>();

/**
 * Returns the holdings with `part` split off from the holding `whole`. An open block never merges with its neighbours,
 * so opening a series of blocks sorts the whole list only once.
 */
export function splitHolding(
  holdings: readonly Holding[],
  whole: Holding,
  part: Holding,
): readonly Holding[] {
  const splitOffPart = (from: readonly Holding[]): readonly Holding[] =>
    normalise([...without(from, part.pool, prefixOf(part.prefix)), part]);
  const canSplice = part.use === 'committed' && knownNormalisedLists.has(holdings);
  const result = canSplice
    ? holdings.toSpliced(holdings.indexOf(whole), 1, ...splitOffPart([whole]))
    : splitOffPart(holdings);
  knownNormalisedLists.add(result);
  return result;
}

/** Holdings whose prefix lies inside `prefix`, or contains it. */
export function overlapping(
  holdings: readonly Holding[],
  pool: string,
  prefix: Prefix,
): readonly Holding[] {
  return holdings.filter((each) => each.pool === pool && overlaps(prefixOf(each.prefix), prefix));
}

/** Removes `prefix` from the holdings. If a holding contained the prefix, its remaining parts keep its record. */
export function without(
  holdings: readonly Holding[],
  pool: string,
  prefix: Prefix,
): readonly Holding[] {
  const remaining: Holding[] = [];
  for (const holding of holdings) {
    const heldPrefix = prefixOf(holding.prefix);
    if (holding.pool !== pool || !(covers(heldPrefix, prefix) || covers(prefix, heldPrefix)))
      remaining.push(holding);
    else
      for (const rest of subtract(heldPrefix, [prefix])) {
        remaining.push({ ...holding, prefix: formatPrefix(rest) });
      }
  }
  return normalise(remaining);
}

/** The holding that contains the whole of `prefix`, or undefined. */
export function containing(
  holdings: readonly Holding[],
  pool: string,
  prefix: Prefix,
): Holding | undefined {
  return holdings.find(
    (holding) => holding.pool === pool && covers(prefixOf(holding.prefix), prefix),
  );
}

/** Holdings of one pool and use, in address order. */
export function ofUse(holdings: readonly Holding[], pool: string, use: Use): readonly Holding[] {
  return holdings.filter((holding) => holding.pool === pool && holding.use === use);
}

/** Counts the whole blocks in a pool's reserve. */
export function countReserveBlocksExactly(
  holdings: readonly Holding[],
  pool: string,
  blockLength: number,
): bigint {
  let blocks = 0n;
  for (const holding of ofUse(holdings, pool, 'reserve')) {
    const { length } = prefixOf(holding.prefix);
    if (length <= blockLength) blocks += 1n << BigInt(blockLength - length);
  }
  return blocks;
}

/** The number of whole blocks in a pool's reserve, capped at 2^53 - 1, for messages and reports. */
export function reserveBlocks(
  holdings: readonly Holding[],
  pool: string,
  blockLength: number,
): number {
  // A float suffices for this sum, which is exact up to the cap of 2^53 - 1.
  let blocks = 0;
  for (const holding of holdings) {
    if (holding.use !== 'reserve' || holding.pool !== pool) continue;
    const { length } = prefixOf(holding.prefix);
    if (length <= blockLength) blocks += 2 ** (blockLength - length);
  }
  return Math.min(blocks, Number.MAX_SAFE_INTEGER);
}

/** The fewest prefixes that cover exactly an estate's holdings, regardless of their use and record. */
export function heldPrefixes({
  holdings,
}: Pick<Estate, 'holdings'>): readonly Pick<Holding, 'pool' | 'prefix'>[] {
  return [...Map.groupBy(holdings, ({ pool }) => pool)].flatMap(([pool, parts]) =>
    mergedPrefixes(parts).map((prefix) => ({ pool, prefix: formatPrefix(prefix) })),
  );
}

/** The fewest prefixes that cover exactly these holdings. */
export function mergedPrefixes(holdings: readonly Holding[]): readonly Prefix[] {
  return mergePrefixes(holdings.map(({ prefix }) => prefixOf(prefix)));
}
