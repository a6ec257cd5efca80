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
  estateFor,
  isClosableOnRequest,
  isMovable,
  noteRequestedInHoldDown,
  withdrawIfEmpty,
  yieldStickyBlock,
} from '../blocks/index.ts';
import { type BlockStock, maxCounted } from '../contract/index.ts';
import { isInReach } from '../members/index.ts';
import {
  blockKey,
  estateOf,
  isAwaitedHere,
  isOfflineBlock,
  isSticky,
  send,
  type Turn,
} from '../state/index.ts';
import { acceptedFrom } from '../writes/index.ts';
import { deferIfUnable } from './ability.ts';
import { floorField } from './generations.ts';
import { graceMs } from './scarce.ts';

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
  const owned = env.replica.view.lookup(pool.name, block);
  if (owned === undefined || owned.disputed || owned.owner === state.member) return;
  if (!isInReach(turn, owned.owner) || deferIfUnable(turn)) return;
  const inCounter = acceptedFrom(state, owned.owner);
  const { name, blockLength: length } = pool;
  const counters = { inCounter, ...floorField(state, owned.owner) };
  const request = {
    type: 'request',
    pool: name,
    length,
    needed: true,
    block,
    ...counters,
  } as const;
  send(turn, owned.owner, {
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
export function whyNotThis(
  turn: Turn,
  pool: Pool,
  block: Cidr,
): Diagnostic<'no-reserve'> | undefined {
  const prefix = prefixOf(block);
  const usable = estateFor(turn, 'grantNamed');
  const isBlock = prefix.length === pool.blockLength;
  if (!isBlock) return grantRefusal('no-reserve', 'not-a-block', {});
  if (isOfflineBlock(turn.state, pool.name, block))
    return grantRefusal('no-reserve', 'offline', {});
  if (!yieldStickyBlock(turn, { pool: pool.name, prefix: block }))
    return grantRefusal('no-reserve', 'in-use', {});
  if (reservedBlock(usable, pool, prefix) === undefined) {
    const hasReserve =
      reserveBlocks(estateFor(turn, 'count').holdings, pool.name, pool.blockLength) > 0;
    withdrawIfEmpty(turn, { pool: pool.name, prefix: block }, graceMs, hasReserve);
    const has = ({ holdings }: Estate): boolean =>
      containing(holdings, pool.name, prefix) !== undefined;
    const isWithheld = has(estateOf(turn.state)) && !has(usable);
    return grantRefusal('no-reserve', isWithheld ? 'withheld' : 'in-use', {});
  }
  return whyNoFragment(turn, pool);
}

/** True for a sticky address that is about to go to a container on a node other than the requester. */
export function isContended({ state }: Turn, from: MemberId, pool: string, block: Cidr): boolean {
  if (isAwaitedHere(state, pool, block)) return true;
  const { to = from } = state.promised.get(blockKey(pool, block)) ?? {};
  return to !== from && isSticky(state, pool, block);
}

/** True for an open, unused block that is kept for a sticky name and may move to another node. */
export function isIdleSticky({ state }: Turn, pool: string, prefix: Cidr): boolean {
  const key = blockKey(pool, prefix);
  const { phase, used } = state.blocks.get(key) ?? {};
  const stays = isOfflineBlock(state, pool, prefix) || state.held.has(key);
  return phase === 'open' && used === 0 && isSticky(state, pool, prefix) && !stays;
}

/**
 * What the owner does about the block of a requested address. With neither field, it grants the block from its reserve.
 */
interface Verdict {
  readonly why?: Diagnostic<'no-reserve'> | undefined;
  /** True if the block closes or is already closing. The owner grants it to the requester afterwards. */
  readonly closes?: boolean;
}

/**
 * Decides whether this node can grant a block in which another node's container has requested an address. `seen` is the
 * block's current state in the run directory.
 */
export function checkRequestedBlock(
  turn: Turn,
  pool: Pool,
  block: Cidr,
  seen?: BlockStock,
): Verdict {
  const { state } = turn;
  const estate = estateOf(state);
  const prefix = prefixOf(block);
  const stays = (cause: 'not-a-block' | 'moving' | 'hold-down' | 'withheld'): Verdict => ({
    why: grantRefusal('no-reserve', cause, {}),
  });
  if (prefix.length !== pool.blockLength) return stays('not-a-block');
  const use = containing(estate.holdings, pool.name, prefix)?.use;
  if (use === undefined || isAwaitedHere(state, pool.name, block)) return stays('moving');
  if (use === 'resting') {
    noteRequestedInHoldDown(turn, { pool: pool.name, prefix: block });
    return stays('hold-down');
  }
  const usable = estateFor(turn, 'grantNamed');
  const verdict = use === 'committed' ? checkOpenBlock(turn, pool, block, seen) : {};
  if (verdict.why?.cause === 'in-use') return verdict;
  if (containing(usable.holdings, pool.name, prefix) === undefined) return stays('withheld');
  const why = whyNoFragment(turn, pool);
  return why === undefined ? verdict : { why };
}

function checkOpenBlock(turn: Turn, { name }: Pool, prefix: Cidr, seen?: BlockStock): Verdict {
  const { state } = turn;
  const block = state.blocks.get(blockKey(name, prefix));
  const { used = 0, cooldownMs = 0 } = seen ?? { used: block?.used };
  if (used > 0) return { why: grantRefusal('no-reserve', 'in-use', {}) };
  if (isOfflineBlock(state, name, prefix) && !isMovable(state, { pool: name, prefix }))
    return { why: grantRefusal('no-reserve', 'offline', {}) };
  const moving = grantRefusal('no-reserve', 'moving', {});
  if (isSticky(state, name, prefix)) {
    if (block?.phase === 'open') return { closes: true };
    yieldStickyBlock(turn, { pool: name, prefix });
    return { why: moving };
  }
  const isClosing = block?.phase === 'withdrawing';
  const closes = isClosing || isClosableOnRequest(turn, name, prefix);
  if (cooldownMs === 0) return closes ? { closes } : { why: moving };
  // A single-address block in cooldown stays open for its owner. A larger block closes now, because automatic
  // allocations could otherwise keep it in use forever.
  const why = grantRefusal('no-reserve', 'cooldown', { seconds: Math.ceil(cooldownMs / 1000) });
  return { why, closes: isClosing || (closes && (block?.usable ?? 0) > 1) };
}

/**
 * Refuses if the estate is too fragmented. Granting one block splits the prefix around it, and a census reply must list
 * every fragment.
 */
function whyNoFragment({ state }: Turn, pool: Pool): Diagnostic<'no-reserve'> | undefined {
  const estate = estateOf(state);
  const depth = pool.blockLength - prefixOf(pool.prefix).length;
  const maxPieces = (maxCounted * 3) / 4 - depth;
  const isCrumbled = estate.holdings.length > maxPieces && heldPrefixes(estate).length > maxPieces;
  return isCrumbled ? grantRefusal('no-reserve', 'fragmented', {}) : undefined;
}
