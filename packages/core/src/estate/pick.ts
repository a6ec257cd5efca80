/**
 * Chooses the prefix that a donor grants, and the block that a node opens next.
 *
 * Guarantees: a prefix from `pickGrant` is CIDR-aligned, wholly in reserve, and a whole number of blocks. It is at most
 * half of the pool's reserve, unless it is the last block, and spans at most `maxPredecessors` records. It is cut from
 * the smallest reserve prefix that is large enough, so that large ones stay whole.
 */

import {
  covers,
  formatPrefix,
  halves,
  mergePrefixes,
  overlaps,
  prefixOf,
} from '../address/index.ts';
import type { Cidr, Prefix } from '../address/types.ts';
import type { MemberId, NetworkId } from '../crypto/types.ts';
import { maxPredecessors } from '../entries/entryShape.ts';
import type { RecordBody } from '../entries/types.ts';
import type { Pool } from '../pool/types.ts';
import { countReserveBlocksExactly, ofUse, overlapping } from './holdings.ts';
import type { Estate, Holding } from './types.ts';

/** Cache of `mergedReservePrefixes`, by holdings and pool. Holdings are immutable, and queried at every step. */
const mergedReserveCache = new WeakMap<readonly Holding[], Map<string, readonly Prefix[]>>();

/** A pool's reserve, merged into the largest possible prefixes regardless of records. */
function mergedReservePrefixes({ holdings }: Estate, pool: string): readonly Prefix[] {
  const byPool = mergedReserveCache.getOrInsertComputed(
    holdings,
    () => new Map<string, readonly Prefix[]>(),
  );
  return byPool.getOrInsertComputed(pool, () =>
    mergePrefixes(ofUse(holdings, pool, 'reserve').map((h) => prefixOf(h.prefix))),
  );
}

/** Returns the smallest prefix that can hold a prefix of this length. If none can, returns the largest. */
function bestFitPrefix(prefixes: readonly Prefix[], length: number): Prefix | undefined {
  let best: Prefix | undefined;
  for (const prefix of prefixes) {
    if (best === undefined) best = prefix;
    else if (best.length > length) best = prefix.length < best.length ? prefix : best;
    else if (prefix.length <= length && prefix.length > best.length) best = prefix;
  }
  return best;
}

/** The last sub-prefix of this length, or the prefix itself when it is that small. */
function lastSubPrefix(prefix: Prefix, length: number): Prefix {
  let part = prefix;
  while (part.length < length) part = (halves(part) as readonly [Prefix, Prefix])[1];
  return part;
}

function firstSubPrefix(prefix: Prefix, length: number): Prefix {
  return { family: prefix.family, value: prefix.value, length };
}

/**
 * The prefix to grant for a request of prefix length `length`, or undefined if the reserve has at most `keep` blocks.
 * The result may be smaller than requested. It is larger only if the request is for less than a block.
 */
export function pickGrant(
  estate: Estate,
  pool: Pool,
  length: number,
  keep: number = 0,
): Cidr | undefined {
  const reserveBlockCount = countReserveBlocksExactly(estate.holdings, pool.name, pool.blockLength);
  const spareBlockCount = reserveBlockCount - BigInt(keep);
  if (spareBlockCount < 1n) return undefined;
  const maxBlocks =
    spareBlockCount < reserveBlockCount / 2n ? spareBlockCount : reserveBlockCount / 2n;
  const minLength = pool.blockLength - floorLog2(maxBlocks);
  const wantedLength = Math.max(Math.min(length, pool.blockLength), minLength);
  const source = bestFitPrefix(mergedReservePrefixes(estate, pool.name), wantedLength);
  if (source === undefined) return undefined;
  let picked = lastSubPrefix(source, Math.max(wantedLength, source.length));
  while (predecessorsOf(estate, pool.name, picked).length > maxPredecessors) {
    picked = lastSubPrefix(picked, picked.length + 1);
  }
  return formatPrefix(picked);
}

/** The base-2 logarithm, rounded down. Returns 0 for 0. */
function floorLog2(value: bigint): number {
  return value.toString(2).length - 1;
}

/** The next block to open: the first of the smallest reserve prefix, so that large ones stay whole. */
export function pickCommit(estate: Estate, pool: Pool): Cidr | undefined {
  const source = bestFitPrefix(mergedReservePrefixes(estate, pool.name), pool.blockLength);
  return source === undefined ? undefined : formatPrefix(firstSubPrefix(source, pool.blockLength));
}

/**
 * Like `pickCommit`, but skips blocks that lie wholly in `excluded` or fail `isUsable`. It examines at most a few dozen
 * blocks per excluded prefix, however large the reserve is.
 */
export function pickOutside(
  estate: Estate,
  pool: Pool,
  excluded: readonly Prefix[],
  isUsable: (block: Prefix) => boolean,
): Cidr | undefined {
  const candidates = mergedReservePrefixes(estate, pool.name).filter(
    ({ length }) => length <= pool.blockLength,
  );
  for (const prefix of candidates.toSorted((a, b) => b.length - a.length)) {
    const block = firstUsableBlock(prefix, pool.blockLength, excluded, isUsable);
    if (block !== undefined) return formatPrefix(block);
  }
  return undefined;
}

function firstUsableBlock(
  prefix: Prefix,
  length: number,
  excluded: readonly Prefix[],
  isUsable: (block: Prefix) => boolean,
): Prefix | undefined {
  const exclusions = excluded.filter((one) => overlaps(one, prefix));
  if (exclusions.some((one) => covers(one, prefix))) return undefined;
  const first = firstSubPrefix(prefix, length);
  if (isUsable(first)) return first;
  if (prefix.length >= length) return undefined;
  const [low, high] = halves(prefix) as readonly [Prefix, Prefix];
  return (
    firstUsableBlock(low, length, exclusions, isUsable) ??
    firstUsableBlock(high, length, exclusions, isUsable)
  );
}

/**
 * A pool's whole reserve, for a leaving member to grant: the fewest prefixes of at most `maxPredecessors` records each.
 */
export function wholeReserve(estate: Estate, pool: string): readonly Cidr[] {
  const splitToLimit = (prefix: Prefix): readonly Prefix[] => {
    if (predecessorsOf(estate, pool, prefix).length <= maxPredecessors) return [prefix];
    return (halves(prefix) ?? []).flatMap(splitToLimit);
  };
  return mergedReservePrefixes(estate, pool).flatMap(splitToLimit).map(formatPrefix);
}

/** Returns the block in CIDR notation if it lies wholly in the reserve, and undefined otherwise. */
export function reservedBlock(estate: Estate, pool: Pool, block: Prefix): Cidr | undefined {
  const isInReserve = mergedReservePrefixes(estate, pool.name).some((prefix) =>
    covers(prefix, block),
  );
  return isInReserve ? formatPrefix(block) : undefined;
}

function predecessorsOf(estate: Estate, pool: string, prefix: Prefix): readonly Holding[] {
  const byRecord = new Map<string, Holding>();
  for (const part of overlapping(estate.holdings, pool, prefix)) byRecord.set(part.record, part);
  return [...byRecord.values()].sort((a, b) => (a.record < b.record ? -1 : 1));
}

/** The body of the record that hands `prefix` to `owner`. */
export function grantBody(
  estate: Estate,
  network: NetworkId,
  pool: string,
  prefix: Cidr,
  owner: MemberId,
): RecordBody {
  const parts = predecessorsOf(estate, pool, prefixOf(prefix));
  const version = Math.max(...parts.map((part) => part.version)) + 1;
  const predecessors = parts.map((part) => part.record);
  return { network, pool, prefix, version, owner, predecessors, kind: 'grant' };
}
