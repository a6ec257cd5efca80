/**
 * Plugins' requests for a block that not every block can serve, because their network excludes addresses.
 *
 * Guarantee: no block is opened for a request that cannot use it. Example: a network excludes half of a pool. Opening
 * one block after another there would never help it, and would leave nothing for other nodes.
 */
import { prefixOf, sizeNumber } from '../../address/index.ts';
import type { Cidr, Prefix } from '../../address/types.ts';
import { usableBlocks } from '../../book/automatic.ts';
import { bookPool, usableCount } from '../../book/index.ts';
import { type Estate, pickCommit, pickOutside, reserveBlocks } from '../../estate/index.ts';
import type { Pool } from '../../pool/types.ts';
import { capacityOf, keepsRanges } from '../blocks/index.ts';
import {
  type BlockRequest,
  backlogBlocks,
  isSticky,
  type NodeState,
  sliceOf,
  type Turn,
  unusablePrefixes,
} from '../state/index.ts';
import { isChangePending } from '../writes/index.ts';

/** A plugin's request expires if it is not repeated for this long. A waiting plugin repeats it once a second. */
const requestLifetimeMs = 10_000;

/** Records the exclusions of the latest waiting ADD in a pool. */
export function recordBlockRequest(
  state: NodeState,
  pool: string,
  excluded: readonly Cidr[],
  atMs: number,
): void {
  sliceOf(state, 'supply').waitingRequests.set(pool, { excluded: excluded.map(prefixOf), atMs });
}

/** The exclusions of the pool's waiting ADD. Drops its request if that has expired. */
export function requestExclusions(
  state: NodeState,
  pool: string,
  nowMs: number,
): readonly Prefix[] {
  const request: BlockRequest | undefined = state.waitingRequests.get(pool);
  if (request === undefined) return [];
  if (nowMs - request.atMs < requestLifetimeMs) return request.excluded;
  // Keep the ADD's expired request if it excludes no addresses, because this node then asks donors less and less often.
  // Under a migration fence there is no such backoff, so the ADD's request must be dropped.
  if (request.excluded.length === 0 && state.fences.get(pool)?.state !== 'open') return [];
  sliceOf(state, 'supply').waitingRequests.delete(pool);
  sliceOf(state, 'supply').wanted.delete(pool);
  return [];
}

/**
 * Drops the request of a waiting ADD once the ADD has given up, or one of the host's ranges can serve it. A block that
 * opened for it later would be a needless range.
 */
export function dropStaleRangeRequest({ state, env }: Turn, pool: Pool): void {
  const request = state.waitingRequests.get(pool.name);
  if (request === undefined || !keepsRanges(state, pool)) return;
  const isExpired = env.nowMs - request.atMs >= requestLifetimeMs;
  if (!isExpired && countFreeNotExcluded(state, pool, request.excluded) === 0) return;
  sliceOf(state, 'supply').waitingRequests.delete(pool.name);
  sliceOf(state, 'supply').wanted.delete(pool.name);
}

/** True when a block has an address outside of these prefixes, whether or not it is free. */
export function hasUsableAddress(pool: Pool, block: Cidr, excluded: readonly Prefix[]): boolean {
  return usableCount(bookPool(pool), prefixOf(block), excluded) > 0;
}

/** The next reserve block to open that has an address outside `excluded`. */
export function pickUsableBlock(
  estate: Estate,
  pool: Pool,
  excluded: readonly Prefix[],
): Cidr | undefined {
  if (excluded.length === 0) return pickCommit(estate, pool);
  const poolLayout = bookPool(pool);
  return pickOutside(
    estate,
    pool,
    excluded,
    (block) => usableCount(poolLayout, block, excluded) > 0,
  );
}

/**
 * True if the node has half of the pool in reserve. It then makes no urgent request even if none of that suits a
 * waiting ADD, because other nodes need the rest.
 */
export function hasHalfPoolInReserve(estate: Estate, pool: Pool): boolean {
  const { blocks } = capacityOf(pool);
  return reserveBlocks(estate.holdings, pool.name, pool.blockLength) >= blocks / 2;
}

/**
 * True if the exclusions leave less than half of the pool's usable blocks. An ordinary request then helps only by
 * chance.
 */
export function excludesMostBlocks(pool: Pool, excluded: readonly Prefix[]): boolean {
  if (excluded.length === 0) return false;
  const blocksLeft = usableBlocks(bookPool(pool), excluded).reduce(
    (sum, { length }) => sum + 2 ** (pool.blockLength - length),
    0,
  );
  return 2 * blocksLeft < capacityOf(pool).blocks;
}

/**
 * Returns a lower bound on the free addresses outside `excluded`. It counts only blocks that are open or opening, and
 * were opened after `sinceMs`.
 */
export function countFreeNotExcluded(
  state: NodeState,
  pool: Pool,
  excluded: readonly Prefix[],
  sinceMs: number = Number.NEGATIVE_INFINITY,
): number {
  const poolLayout = bookPool(pool);
  // Count the usable addresses again if the network excludes some. A block's `usable` leaves out fenced and withheld
  // addresses, but not the network's exclusions.
  const unusable = excluded.length > 0 ? [...excluded, ...unusablePrefixes(state, pool.name)] : [];
  let free = 0;
  for (const { pool: name, prefix, phase, usable, used, openedAtMs } of state.blocks.values()) {
    if (name !== pool.name || (phase !== 'open' && phase !== 'opening')) continue;
    if (usable <= used || openedAtMs <= sinceMs || isSticky(state, name, prefix)) continue;
    free += Math.max(
      0,
      Math.min(usable, usableCount(poolLayout, prefixOf(prefix), unusable)) - used,
    );
  }
  return free;
}

/** True while a block of the pool is being committed or opened. */
export function isOpeningBlock(state: NodeState, pool: string): boolean {
  if (isChangePending(state, 'commit', (change) => change.pool === pool)) return true;
  for (const block of state.blocks.values()) {
    if (block.phase === 'opening' && block.pool === pool) return true;
  }
  return false;
}

/** Notes that `count` ADDs wait for addresses outside `excluded`. */
export function recordWaitingAdds(
  { state, env }: Turn,
  pool: Pool,
  excluded: readonly Prefix[],
  count: number,
): void {
  const { backlogs } = sliceOf(state, 'supply');
  const shortfall = count > 1 ? count - countFreeNotExcluded(state, pool, excluded) : 0;
  const needed = blocksNeeded(pool, shortfall);
  if (needed > 1) backlogs.set(pool.name, { blocks: needed, atMs: env.nowMs });
  else backlogs.delete(pool.name);
}

/** Returns how many of the pool's blocks are needed, on average, for `count` usable addresses. */
export function blocksNeeded(pool: Pool, count: number): number {
  const { blocks, addresses } = capacityOf(pool);
  return Math.ceil(count / Math.max(1, Math.round(addresses / blocks)));
}

/** One write opens at most this many blocks, which bounds the time of a step. */
export const maxBlocksAtOnce = 64;
/** Without a count of the waiting ADDs, blocks are opened or requested together only up to this many addresses. */
const maxBatchAddresses = 16;
/** Blocks that were opened this recently and are in use show how many containers are starting. Milliseconds. */
const burstWindowMs = 1_000;

/**
 * Returns how many blocks to open or request at once, which is enough for all waiting ADDs. The count of waiting ADDs
 * misses plugins of older releases, and a burst may continue. So if blocks are small, the node gets at least as many as
 * just came into use. With single-address blocks that number doubles while a burst lasts.
 */
export function blockBatchSize(state: NodeState, pool: Pool, nowMs: number): number {
  // A host keeps every range that it opens, and the waiting ADDs may all be on one bridge.
  if (keepsRanges(state, pool)) return 1;
  const maxBlocks =
    maxBatchAddresses / sizeNumber({ ...prefixOf(pool.prefix), length: pool.blockLength });
  let recentlyUsed = 0;
  for (const { pool: name, used, openedAtMs } of state.blocks.values())
    if (name === pool.name && used > 0 && nowMs - openedAtMs < burstWindowMs) recentlyUsed += 1;
  const backlog = Math.min(maxBlocksAtOnce, backlogBlocks(state, pool.name, nowMs));
  return Math.max(backlog, Math.min(maxBlocks, recentlyUsed));
}
