/**
 * Decides what a node does to have enough addresses of a pool. It changes nothing: `ensurePoolSupply` executes the plan.
 *
 * The node opens a block of its reserve if it is short of addresses, if the rate of ADDs calls for one, or if it lacks
 * offline blocks. A host opens a second range only for a waiting ADD. What it asks of other members follows from the first of these cases that applies:
 *
 * 1. It is quarantined: it asks for nothing, and continues with its own reserve.
 * 2. It is not short, or its reserve has a suitable block: there is no urgent request.
 * 3. A migration fence is open, and the node has a block: it requests an unfenced block by name.
 * 4. A request would take blocks that others need, or bring unsuitable ones: it relies on the survey in `survey.ts`.
 * 5. Any block would do: it requests space urgently.
 * 6. The waiting ADD excludes addresses: it may request a block by name, and it requests space urgently unless it
 *    already has half of the pool in reserve.
 *
 * In cases 2 to 6, a node without an urgent request still refills a low reserve. A node that keeps no spare
 * (`exchange/noSpare.ts`) has no reserve to refill, unless an operator has configured one.
 */
import type { Cidr, Prefix } from '../../address/types.ts';
import { type Estate, pickCommit, reserveBlocks } from '../../estate/index.ts';
import type { Fence } from '../../fence/index.ts';
import type { Pool } from '../../pool/types.ts';
import {
  countFreeAddresses,
  hasOpenOrOpeningBlock,
  keepsRanges,
  openRangesOf,
} from '../blocks/index.ts';
import { isOutOfReserve, pickReserveBlocks } from '../exchange/index.ts';
import { isDraining } from '../members/index.ts';
import {
  fencedPrefixes,
  type NodeState,
  watermarksOf,
  zeroAllocationRate,
} from '../state/index.ts';
import { lowWatermark } from './allocationRate.ts';
import {
  blockBatchSize,
  blocksNeeded,
  excludesMostBlocks,
  hasHalfPoolInReserve,
  maxBlocksAtOnce,
  pickUsableBlock,
} from './blockRequests.ts';
import { lacksOfflineBlocks } from './offlineRecord.ts';
import { isSearching } from './survey.ts';

/** The inputs from which `planSupply` decides whether to open blocks or request space. */
export interface SupplyContext {
  readonly state: NodeState;
  readonly pool: Pool;
  readonly nowMs: number;
  /** The space that this node may open for any container. */
  readonly spare: Estate;
  /** The addresses that the waiting ADD cannot use. */
  readonly excluded: readonly Prefix[];
  /** The node refills a reserve of fewer blocks. */
  readonly minReserve: number;
}

/** The actions that get a node enough free addresses of a pool, in the order in which it takes them. */
interface SupplyPlan {
  readonly open: readonly Cidr[];
  /** If set, the node requests one specific block. See `specificBlocks.ts`. */
  readonly specificRequest?:
    | { readonly kind: 'unfenced'; readonly fence: Fence }
    | { readonly kind: 'confined'; readonly hasReserve: boolean };
  /**
   * Whether and how urgently the node requests space without naming a block. `none` and `wait` both request nothing:
   * `none` discards the donors' earlier answers, and `wait` keeps them.
   */
  readonly request: 'urgent' | 'refill' | 'none' | 'wait';
}

/** How much the node needs another block. */
interface BlockNeed {
  /** An ADD waits, no block is open, or the free addresses are below `lowFree` while the pool has reserve. */
  readonly isShort: boolean;
  /** A block should be opened if the reserve has one. */
  readonly shouldOpen: boolean;
  /** How many more free addresses the node needs to reach `lowWatermark`. */
  readonly shortfall: number;
  readonly hasFewFree: boolean;
  readonly needsOffline: boolean;
}

/** Decides which blocks of one pool this node should open, and what space it should request from other members. */
export function planSupply(supply: SupplyContext): SupplyPlan {
  const { state, pool, spare, excluded } = supply;
  const need = assessBlockNeed(supply);
  const firstBlockToOpen = nextBlockToOpen(supply, need);
  const blocksOpenedNow =
    firstBlockToOpen === undefined ? [] : blocksToOpen(supply, need, firstBlockToOpen);
  if (state.quarantined) return { open: blocksOpenedNow, request: 'wait' };

  const reserveBlockCount = reserveBlocks(spare.holdings, pool.name, pool.blockLength);
  const refillRequest = needsRefill(supply, need, reserveBlockCount, blocksOpenedNow.length)
    ? 'refill'
    : 'none';
  if (!need.isShort || blocksOpenedNow.length > 0)
    return { open: blocksOpenedNow, request: refillRequest };

  const fence = state.fences.get(pool.name);
  if (fence?.state === 'open' && hasOpenOrOpeningBlock(state, pool))
    return {
      open: blocksOpenedNow,
      specificRequest: { kind: 'unfenced', fence },
      request: refillRequest,
    };

  const hasReserve = reserveBlockCount > 0;
  if (reliesOnSurvey(supply, hasReserve)) return { open: blocksOpenedNow, request: refillRequest };
  if (excluded.length === 0) return { open: blocksOpenedNow, request: 'urgent' };

  const specificRequest = { kind: 'confined', hasReserve } as const;
  return {
    open: blocksOpenedNow,
    specificRequest,
    request: hasHalfPoolInReserve(spare, pool) ? refillRequest : 'urgent',
  };
}

/**
 * Determines how much the node needs another block. While the pool is out of reserve, a node opens no block ahead of
 * need.
 */
function assessBlockNeed({ state, pool, nowMs }: SupplyContext): BlockNeed {
  const free = countFreeAddresses(state, pool);
  const watermarks = watermarksOf(state, pool);
  const mayOpenAhead = !isOutOfReserve(state, pool.name, nowMs) && !isDraining(state);
  const hasFewFree = hasFewFreeAddresses(state, pool);
  const needsBlockNow = state.wanted.has(pool.name) || !hasOpenOrOpeningBlock(state, pool);
  const isShortOfAddresses = needsBlockNow || (mayOpenAhead && hasFewFree);
  const threshold = lowWatermark(
    state.allocationRates.get(pool.name) ?? zeroAllocationRate,
    watermarks,
    nowMs,
  );
  const opensSpares = mayOpenAhead && !keepsRanges(state, pool);
  const shortfall = opensSpares ? threshold - free : 0;
  const needsOfflineBlock = opensSpares && lacksOfflineBlocks(state, pool);
  return {
    isShort: isShortOfAddresses,
    shouldOpen: isShortOfAddresses || shortfall > 0 || needsOfflineBlock,
    shortfall,
    hasFewFree,
    needsOffline: needsOfflineBlock,
  };
}

/** True below the low watermark. A host keeps every range that it opens, so it has enough with one, however full. */
export function hasFewFreeAddresses(state: NodeState, pool: Pool): boolean {
  return keepsRanges(state, pool)
    ? openRangesOf(state, pool).length === 0
    : countFreeAddresses(state, pool) < watermarksOf(state, pool).lowFree;
}

/** The block to open next, if any. */
function nextBlockToOpen(
  { state, pool, spare, excluded }: SupplyContext,
  need: BlockNeed,
): Cidr | undefined {
  const fenced = fencedPrefixes(state, pool.name);
  let block = need.shouldOpen ? pickUsableBlock(spare, pool, [...excluded, ...fenced]) : undefined;
  // If few addresses are free, open even a block that the waiting ADD cannot use, because it serves other containers.
  if (excluded.length > 0 && need.hasFewFree) block ??= pickUsableBlock(spare, pool, fenced);
  if (block !== undefined || fenced.length === 0 || hasOpenOrOpeningBlock(state, pool))
    return block;
  // Open a fenced block, because a node without any block is not ready. Prefer a block that no other node needs.
  const { othersOwn = [] } = state.fences.get(pool.name) ?? {};
  return pickUsableBlock(spare, pool, othersOwn) ?? pickCommit(spare, pool);
}

/**
 * Picks the blocks to open in one register write. If no address is free, it picks enough for the waiting ADDs.
 * Otherwise it picks enough to restore the wanted number of free addresses.
 */
function blocksToOpen(
  { state, pool, nowMs, spare, excluded }: SupplyContext,
  need: BlockNeed,
  first: Cidr,
): readonly Cidr[] {
  const isExhausted = state.wanted.has(pool.name) || countFreeAddresses(state, pool) === 0;
  // In a small pool, open one spare block at a time, because the wanted number of free addresses falls as this node
  // learns of more members.
  const maxBlocks = state.small.has(pool.name) ? 1 : maxBlocksAtOnce;
  const count = isExhausted
    ? blockBatchSize(state, pool, nowMs)
    : Math.min(maxBlocks, blocksNeeded(pool, need.shortfall));
  if (count <= 1) return [first];
  const unusable = [...excluded, ...fencedPrefixes(state, pool.name)];
  return [...new Set([first, ...pickReserveBlocks(spare, pool, unusable, count)])];
}

/**
 * True if the node should request space for its reserve. `reserve` counts the spare blocks, of which `opened` are about
 * to be opened.
 */
function needsRefill(
  supply: SupplyContext,
  need: BlockNeed,
  reserve: number,
  opened: number,
): boolean {
  const { state, pool, nowMs } = supply;
  if (isOutOfReserve(state, pool.name, nowMs) || isDraining(state)) return false;
  if (reserve - opened < supply.minReserve) return true;
  if (reserve > 0) return false;
  if (opened === 0 && !hasOpenOrOpeningBlock(state, pool)) return true;
  // Request no space for offline blocks during a migration, because the granted space may be fenced too.
  return need.needsOffline && fencedPrefixes(state, pool.name).length === 0;
}

/**
 * True if the node relies on a survey of the pool's owners instead of an urgent request for space. `hasReserve` means
 * that the node has reserve blocks, but none that the waiting ADD can use.
 */
function reliesOnSurvey({ state, pool, excluded }: SupplyContext, hasReserve: boolean): boolean {
  // A host requests its range even if no container waits, since no other host's container could use that block.
  if (state.small.has(pool.name) && !keepsRanges(state, pool))
    return !state.wanted.has(pool.name) || isSearching(state, pool.name);
  return isSearching(state, pool.name) && (hasReserve || excludesMostBlocks(pool, excluded));
}
