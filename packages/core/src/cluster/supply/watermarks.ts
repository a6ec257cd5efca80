/**
 * Keeps a node's spare space between its watermarks: opens a block when few free addresses are left, requests space
 * when the reserve runs low, and withdraws blocks that stay empty.
 *
 * Guarantees:
 * - A plugin's request leads to one write with enough blocks for the waiting ADDs, however often it is repeated.
 * - A block is withdrawn only if the remaining free addresses reach both the low watermark and `highFree`. The
 *   exceptions are a block without usable addresses, and space that a starved node waits for
 *   (`exchange/starvation.ts`).
 * - A high rate of ADDs raises the low watermark up to `highFree`. That opens reserve blocks sooner, but causes no
 *   additional requests to other members.
 */

import { prefixOf } from '../../address/index.ts';
import { alarm } from '../../diagnostics/index.ts';
import { reserveBlocks } from '../../estate/index.ts';
import type { Pool } from '../../pool/types.ts';
import {
  beginCooldown,
  capacityOf,
  closeBlock,
  closedRangesOf,
  closeUnlistedBlocks,
  countFreeAddresses,
  isStaticBlock,
  keepsRanges,
  namedRangesOf,
  quarantine,
  recordBlockOpened,
  recordBlockWiped,
  recordBlockWithdrawn,
  recordUsage,
  reopenWithdrawnRange,
  usableEstate,
} from '../blocks/index.ts';
import type { Demand, Input, Piece } from '../contract/index.ts';
import {
  awaitsGrant,
  clearDonorAnswers,
  endBackoff,
  grantEarmarkedBlock,
  isOutOfReserve,
  keepsNoSpare,
  minBatchSize,
  opensOnRequestOnly,
  postponeRefill,
  requestSpace,
} from '../exchange/index.ts';
import { isDraining, isEphemeral } from '../members/index.ts';
import {
  type AllocationRate,
  backlogBlocks,
  blockKey,
  isOfflineBlock,
  isOutsideZone,
  isSticky,
  mayOpenBlocks,
  type NodeState,
  sliceOf,
  type Turn,
  watermarksOf,
  zeroAllocationRate,
} from '../state/index.ts';
import { queueIntent } from '../writes/index.ts';
import { addAllocations, lowWatermark, supplyLeadTimeMs } from './allocationRate.ts';
import {
  countFreeNotExcluded,
  dropStaleRangeRequest,
  hasUsableAddress,
  isOpeningBlock,
  recordBlockRequest,
  recordWaitingAdds,
  requestExclusions,
} from './blockRequests.ts';
import { returnBlockToReserve } from './offlineRecord.ts';
import { planSupply } from './plan.ts';
import { updateReadyWithoutBlock, updateSmallPools } from './smallPools.ts';
import { acquireAllowedBlock, acquireUnfencedBlock, openArrivedBlocks } from './specificBlocks.ts';
import { advanceSearches, beginSearch } from './survey.ts';
import { shedOutOfZoneSpace } from './zones.ts';

/** A plugin's request that arrives this soon after a block opened is assumed to predate that block. */
const justOpenedWindowMs = 1_000;

/**
 * False if the node must not get a block of its own choice. `requests/namedRanges.ts` gets the ranges of a host that
 * names them, and a host with a closed range waits for that one.
 */
export function takesAnyBlock(state: NodeState, pool: Pool): boolean {
  if (isOutsideZone(state, pool.name) || namedRangesOf(state, pool).size > 0) return false;
  return closedRangesOf(state, pool).length === 0;
}

/**
 * Opens blocks and requests space as `planSupply` decides for one pool, unless the node cannot open a block or is
 * already opening one.
 */
function ensurePoolSupply(turn: Turn, pool: Pool): void {
  const { state, env } = turn;
  if (!mayOpenBlocks(state) || state.isLeaving) return;
  // Skip a pool whose zones have just changed. `applyPools` applies them later in this step, and then plans again.
  if (env.replica.pools.current.get(pool.name)?.zone?.join() !== pool.zone?.join()) return;
  updateReadyWithoutBlock(turn, pool);
  if (!takesAnyBlock(state, pool)) {
    sliceOf(state, 'supply').wanted.delete(pool.name);
    return clearDonorAnswers(turn, pool.name);
  }
  if (capacityOf(pool).blocks === 0) return clearDonorAnswers(turn, pool.name);
  dropStaleRangeRequest(turn, pool);
  // A draining node gets a block only for a waiting container.
  if (isDraining(state) && !state.wanted.has(pool.name)) return clearDonorAnswers(turn, pool.name);
  if (isOpeningBlock(state, pool.name)) return;
  if (opensOnRequestOnly(turn, pool) && !state.wanted.has(pool.name)) return refillOnly(turn, pool);
  const openableEstate = usableEstate(turn, 'open');
  const excluded = requestExclusions(state, pool.name, env.nowMs);
  const { open, specificRequest, request } = planSupply({
    state,
    pool,
    nowMs: env.nowMs,
    spare: openableEstate,
    excluded,
    minReserve: minReserveOf(turn, pool),
  });
  for (const block of open)
    queueIntent(turn, { kind: 'change', change: { kind: 'commit', pool: pool.name, block } });
  if (awaitsGrant(turn, pool)) return;
  if (specificRequest?.kind === 'unfenced')
    acquireUnfencedBlock(turn, pool, specificRequest.fence, excluded);
  if (specificRequest?.kind === 'confined')
    acquireAllowedBlock(turn, pool, excluded, specificRequest.hasReserve);
  if (request === 'wait') return;
  if (request === 'none') return clearDonorAnswers(turn, pool.name);
  const isUrgent = request === 'urgent';
  requestSpace(turn, pool, { needed: isUrgent, isChoosy: isUrgent && excluded.length > 0 });
}

/** How many spare blocks this node keeps. Of a member that keeps no spare, only a lasting one obeys a configured number. */
function minReserveOf(turn: Turn, pool: Pool): number {
  const { state } = turn;
  if (!keepsNoSpare(turn, pool)) return watermarksOf(state, pool).reserveBlocks;
  return isEphemeral(turn) ? 0 : (state.explicitTuning.reserveBlocks ?? pool.reserveBlocks ?? 0);
}

/** Keeps the configured reserve of a peer whose program wants no range now. */
function refillOnly(turn: Turn, pool: Pool): void {
  const minReserve = minReserveOf(turn, pool);
  const isLow =
    minReserve > 0 &&
    !isOutOfReserve(turn.state, pool.name, turn.env.nowMs) &&
    reserveBlocks(usableEstate(turn, 'open').holdings, pool.name, pool.blockLength) < minReserve;
  if (isLow) requestSpace(turn, pool, { needed: false, isChoosy: false });
  else clearDonorAnswers(turn, pool.name);
}

/**
 * Runs all supply work: `ensurePoolSupply` for every pool, requests for specific blocks, searches, and grants to other
 * zones.
 */
export function ensureSupply(turn: Turn): void {
  updateSmallPools(turn);
  openArrivedBlocks(turn);
  advanceSearches(turn);
  for (const pool of turn.state.pools.values()) ensurePoolSupply(turn, pool);
  shedOutOfZoneSpace(turn);
}

/** Drops what containers and programs wanted of a pool that was removed, so that no later pool of that name serves it. */
export function dropPoolSupply({ state }: Turn, pool: string): void {
  const { wanted, waitingRequests, backlogs, small, onDemand, allocationRates } = sliceOf(
    state,
    'supply',
  );
  for (const byPool of [wanted, waitingRequests, backlogs, small, onDemand, allocationRates])
    byPool.delete(pool);
}

/** Handles a request for any block, from a plugin whose ADD found no free address or from a peer that wants a range. */
export function onBlockWanted(turn: Turn, input: Demand): void {
  const { state, env } = turn;
  const pool = state.pools.get(input.pool);
  if (pool === undefined || !takesAnyBlock(state, pool)) return;
  const { excluded = [], count = 1 } = input;
  if (capacityOf(pool).blocks === 0) return;
  const prefixes = excluded.map(prefixOf);
  recordWaitingAdds(turn, pool, prefixes, count);
  // The request may be stale. A host would keep a needless range, so it waits until its own have no address left.
  const isServed = keepsRanges(state, pool)
    ? countFreeNotExcluded(state, pool, prefixes) > 0
    : countFreeNotExcluded(state, pool, prefixes, env.nowMs - justOpenedWindowMs) >= count;
  if (isServed) return;
  if (!state.wanted.has(pool.name)) endBackoff(turn, pool.name);
  sliceOf(state, 'supply').wanted.add(pool.name);
  recordBlockRequest(state, pool.name, excluded, env.nowMs);
  const isBurst = backlogBlocks(state, pool.name, env.nowMs) >= minBatchSize;
  if (isBurst && state.small.has(pool.name)) postponeRefill(turn, pool.name);
  beginSearch(turn, pool, excluded);
  ensurePoolSupply(turn, pool);
}

/** Handles the run directory's count of the addresses in use in each block. A block that is not listed is empty. */
export function onBlockUsage(turn: Turn, input: Extract<Input, { type: 'usage' }>): void {
  const { state, env } = turn;
  const { allocationRates } = sliceOf(state, 'supply');
  closeUnlistedBlocks(turn, input.blocks);
  for (const [pool, count] of recordUsage(turn, input.blocks)) {
    allocationRates.set(
      pool,
      addAllocations(allocationRate(state, pool), count, env.nowMs, supplyLeadTimeMs(state.tuning)),
    );
  }
}

function allocationRate(state: NodeState, pool: string): AllocationRate {
  return state.allocationRates.get(pool) ?? zeroAllocationRate;
}

/**
 * Handles the report that a block is open. Either it has just opened, or it could not be withdrawn because it came
 * into use again.
 */
export function onBlockPublished(turn: Turn, input: Piece): void {
  const { state, env } = turn;
  const { pool: name, prefix } = input;
  grantEarmarkedBlock(turn, input, false);
  if (!recordBlockOpened(turn, name, prefix)) return;
  const pool = state.pools.get(name);
  if (
    pool !== undefined &&
    !hasUsableAddress(pool, prefix, requestExclusions(state, name, env.nowMs))
  )
    return;
  const { wanted, waitingRequests, backlogs } = sliceOf(state, 'supply');
  backlogs.delete(name);
  wanted.delete(name);
  waitingRequests.delete(name);
}

/**
 * Withdraws blocks that have been empty for long, while enough free addresses remain. A quarantined node withdraws
 * none: it cannot return them to the reserve, so opening replacements would use the reserve up.
 */
export function withdrawIdleBlocks(turn: Turn): void {
  const { state, env } = turn;
  if (state.quarantined) return;
  for (const pool of state.pools.values()) {
    let free = countFreeAddresses(state, pool);
    const watermarks = watermarksOf(state, pool);
    const threshold = lowWatermark(allocationRate(state, pool.name), watermarks, env.nowMs);
    const minFree = Math.max(watermarks.highFree, threshold);
    for (const block of state.blocks.values()) {
      if (block.pool !== pool.name || block.phase !== 'open') continue;
      if (block.emptySinceMs === undefined) continue;
      // From the reserve, the previous addresses of stopped containers could go to those of another node.
      if (block.previous && block.usable > 0) continue;
      if (isOfflineBlock(state, pool.name, block.prefix) && !isStaticBlock(state, block)) continue;
      if (isSticky(state, pool.name, block.prefix)) continue;
      if (env.nowMs - block.emptySinceMs < state.tuning.withdrawAfterMs) continue;
      const freeAfter = free - block.usable;
      if (freeAfter < minFree && hasUsableAddress(pool, block.prefix, [])) continue;
      free = freeAfter;
      closeBlock(turn, 'spare', pool.name, block.prefix);
    }
  }
}

/** Handles a block's removal from the run directory. If this node owns the block, it returns to the reserve, unless it is a range. */
export function onWithdrawnFromRunDir(
  turn: Turn,
  input: Extract<Input, { type: 'withdrawn' }>,
): void {
  const isOwnBlock = recordBlockWithdrawn(turn, input.pool, input.prefix);
  if (isOwnBlock && reopenWithdrawnRange(turn, input))
    return grantEarmarkedBlock(turn, input, false);
  // An address that is kept for a name needs no cooldown.
  const { cooldownMs = 0 } = isSticky(turn.state, input.pool, input.prefix) ? {} : input;
  if (isOwnBlock && cooldownMs > 0 && turn.state.drains) beginCooldown(turn, input, cooldownMs);
  if (isOwnBlock) returnBlockToReserve(turn, { pool: input.pool, prefix: input.prefix });
  // An offline block is granted only once the disk no longer lists it: see `reopenOrReleaseWithdrawn`.
  if (isOwnBlock && isOfflineBlock(turn.state, input.pool, input.prefix)) return;
  grantEarmarkedBlock(turn, input, isOwnBlock);
}

/**
 * Stops using a block whose files were wiped from the run directory, and raises the alarm `wiped`. Containers may still
 * have its addresses.
 */
export function onBlockWiped(turn: Turn, input: Extract<Input, { type: 'wiped' }>): void {
  recordBlockWiped(turn, input.pool, input.prefix);
  const { pool, prefix, lost } = input;
  quarantine(turn, blockKey(pool, prefix), alarm('wiped', lost, { pool, prefix }));
}
