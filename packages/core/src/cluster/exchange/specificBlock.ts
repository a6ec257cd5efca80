/**
 * Requests for one specific block, for a container that needs an address in it. They bypass the request rounds, and the
 * owner grants the block if it is unused.
 */
import { prefixOf } from '../../address/index.ts';
import type { Cidr } from '../../address/types.ts';
import type { MemberId } from '../../crypto/types.ts';
import { type Diagnostic, grantRefusal } from '../../diagnostics/index.ts';
import {
  containing,
  type Estate,
  heldPrefixes,
  reserveBlocks,
  reservedBlock,
} from '../../estate/index.ts';
import type { Pool } from '../../pool/types.ts';
import {
  isClosableOnRequest,
  isHeld,
  isMovableOfflineBlock,
  noteRequestedInHoldDown,
  usableEstate,
  withdrawIfEmpty,
  yieldStickyBlock,
} from '../blocks/index.ts';
import { type BlockStock, maxCensusItems } from '../contract/index.ts';
import { isReachable, mayBeReachable } from '../members/index.ts';
import {
  blockKey,
  estateOf,
  isBeingReturned,
  isOfflineBlock,
  isSticky,
  isStickyAwaited,
  send,
  type Turn,
} from '../state/index.ts';
import { storedAcceptCounter } from '../writes/index.ts';
import { generationFloorField } from './generations.ts';
import { expectGrant } from './noSpare.ts';
import { deferIfNotAcceptingGrants } from './readiness.ts';
import { emptyBlockGraceMs } from './starvation.ts';

/**
 * Requests a specific block from its owner. `isWaiting` means that a container waits for an address. `isRequested`
 * means that the container needs one particular address, so no other block would do.
 */
export function requestSpecificBlock(
  turn: Turn,
  pool: Pool,
  block: Cidr,
  isWaiting = false,
  isRequested = false,
  batch?: 'more' | 'last',
): void {
  const { state, env } = turn;
  const viewEntry = env.replica.view.lookup(pool.name, block);
  if (viewEntry === undefined || viewEntry.disputed || viewEntry.owner === state.member) return;
  if (!mayBeReachable(turn, viewEntry.owner) || deferIfNotAcceptingGrants(turn)) return;
  const inCounter = storedAcceptCounter(state, viewEntry.owner);
  const { name, blockLength: length } = pool;
  const counters = { inCounter, ...generationFloorField(state, viewEntry.owner) };
  const request = {
    type: 'request',
    pool: name,
    length,
    needed: true,
    block,
    ...counters,
  } as const;
  if (!isRequested && isReachable(state, viewEntry.owner))
    expectGrant(turn, pool, viewEntry.owner, block);
  send(turn, viewEntry.owner, {
    ...request,
    ...(isWaiting && { isWaiting }),
    ...(isRequested && { isRequested }),
    ...(batch && { batch }),
  });
}

/**
 * Why this node cannot grant this block now, or undefined if it can. Starts closing an unused open block, so that a
 * repeated request succeeds.
 */
export function whyNotGrantable(
  turn: Turn,
  pool: Pool,
  block: Cidr,
): Diagnostic<'no-reserve'> | undefined {
  const prefix = prefixOf(block);
  const usable = usableEstate(turn, 'grantNamed');
  const isBlock = prefix.length === pool.blockLength;
  if (!isBlock) return grantRefusal('no-reserve', 'not-a-block', {});
  if (isOfflineBlock(turn.state, pool.name, block))
    return grantRefusal('no-reserve', 'offline', {});
  if (!yieldStickyBlock(turn, { pool: pool.name, prefix: block }))
    return grantRefusal('no-reserve', 'in-use', {});
  if (reservedBlock(usable, pool, prefix) === undefined) {
    const hasReserve =
      reserveBlocks(usableEstate(turn, 'count').holdings, pool.name, pool.blockLength) > 0;
    withdrawIfEmpty(turn, { pool: pool.name, prefix: block }, emptyBlockGraceMs, hasReserve);
    const containsBlock = ({ holdings }: Estate): boolean =>
      containing(holdings, pool.name, prefix) !== undefined;
    const isWithheld = containsBlock(estateOf(turn.state)) && !containsBlock(usable);
    return grantRefusal('no-reserve', isWithheld ? 'withheld' : 'in-use', {});
  }
  return checkFragmentation(turn, pool);
}

/** True for a sticky address that is about to go to a container on a node other than the requester. */
export function isStickyBlockContended(
  { state }: Turn,
  from: MemberId,
  pool: string,
  block: Cidr,
): boolean {
  if (isStickyAwaited(state, pool, block)) return true;
  const { to = from } = state.promised.get(blockKey(pool, block)) ?? {};
  return to !== from && isSticky(state, pool, block);
}

/** True for an open, unused block that is kept for a sticky name and may move to another node. */
export function isIdleStickyBlock({ state }: Turn, pool: string, prefix: Cidr): boolean {
  const key = blockKey(pool, prefix);
  const { phase, used } = state.blocks.get(key) ?? {};
  const isImmovable = isOfflineBlock(state, pool, prefix) || state.held.has(key);
  return phase === 'open' && used === 0 && isSticky(state, pool, prefix) && !isImmovable;
}

/**
 * What the owner does about the block of a requested address. With neither field, it grants the block from its reserve.
 */
interface GrantDecision {
  readonly refusal?: Diagnostic<'no-reserve'> | undefined;
  /** True if the block closes or is already closing. The owner grants it to the requester afterwards. */
  readonly shouldClose?: boolean;
}

/**
 * Decides whether this node can grant a block in which another node's container has requested an address. `usage` is the
 * block's current state in the run directory.
 */
export function checkRequestedBlock(
  turn: Turn,
  pool: Pool,
  block: Cidr,
  usage?: BlockStock,
): GrantDecision {
  const { state } = turn;
  const estate = estateOf(state);
  const prefix = prefixOf(block);
  const refuse = (cause: 'not-a-block' | 'moving' | 'hold-down' | 'withheld'): GrantDecision => ({
    refusal: grantRefusal('no-reserve', cause, {}),
  });
  if (prefix.length !== pool.blockLength) return refuse('not-a-block');
  const use = containing(estate.holdings, pool.name, prefix)?.use;
  if (use === undefined || isStickyAwaited(state, pool.name, block)) return refuse('moving');
  if (isBeingReturned(state, pool.name, block)) return refuse('moving');
  if (use === 'resting') {
    noteRequestedInHoldDown(turn, { pool: pool.name, prefix: block });
    return refuse('hold-down');
  }
  const usable = usableEstate(turn, 'grantNamed');
  const verdict = use === 'committed' ? checkOpenBlock(turn, pool, block, usage) : {};
  if (verdict.refusal?.cause === 'in-use') return verdict;
  if (containing(usable.holdings, pool.name, prefix) === undefined) return refuse('withheld');
  const refusal = checkFragmentation(turn, pool);
  return refusal === undefined ? verdict : { refusal };
}

function checkOpenBlock(
  turn: Turn,
  { name }: Pool,
  prefix: Cidr,
  usage?: BlockStock,
): GrantDecision {
  const { state } = turn;
  const block = state.blocks.get(blockKey(name, prefix));
  const { used = 0, cooldownMs = 0 } = usage ?? { used: block?.used };
  if (used > 0 || isHeld(state, name, prefix))
    return { refusal: grantRefusal('no-reserve', 'in-use', {}) };
  if (isOfflineBlock(state, name, prefix) && !isMovableOfflineBlock(state, { pool: name, prefix }))
    return { refusal: grantRefusal('no-reserve', 'offline', {}) };
  const movingRefusal = grantRefusal('no-reserve', 'moving', {});
  if (isSticky(state, name, prefix)) {
    if (block?.phase === 'open') return { shouldClose: true };
    yieldStickyBlock(turn, { pool: name, prefix });
    return { refusal: movingRefusal };
  }
  const isClosing = block?.phase === 'withdrawing';
  const shouldClose = isClosing || isClosableOnRequest(turn, name, prefix);
  if (cooldownMs === 0) return shouldClose ? { shouldClose } : { refusal: movingRefusal };
  // A single-address block in cooldown stays open for its owner. A larger block closes now, because automatic
  // allocations could otherwise keep it in use forever.
  const refusal = grantRefusal('no-reserve', 'cooldown', { seconds: Math.ceil(cooldownMs / 1000) });
  return { refusal, shouldClose: isClosing || (shouldClose && (block?.usable ?? 0) > 1) };
}

/**
 * Refuses if the estate is too fragmented. Granting one block splits the prefix around it, and a census reply must list
 * every fragment.
 */
function checkFragmentation({ state }: Turn, pool: Pool): Diagnostic<'no-reserve'> | undefined {
  const estate = estateOf(state);
  const depth = pool.blockLength - prefixOf(pool.prefix).length;
  const maxPieces = (maxCensusItems * 3) / 4 - depth;
  const isFragmented =
    estate.holdings.length > maxPieces && heldPrefixes(estate).length > maxPieces;
  return isFragmented ? grantRefusal('no-reserve', 'fragmented', {}) : undefined;
}
