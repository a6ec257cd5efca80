/**
 * The only way in which allocation from a block stops. The cause determines how:
 *
 * 1. `doubt`: the block is disputed, or this node's ownership is uncertain. It closes, and stays in the run directory.
 * 2. `foreign`: the decided estate lacks it, or a dispute resolution assigned it to another member. It closes, and is
 *   withdrawn from the run directory once it is empty.
 * 3. `leaving`: this node is leaving. The same, but it then returns to the reserve, to be granted.
 * 4. `spare`: this node has enough free addresses without it, or another node needs it more. It is withdrawn if it is
 *   empty, and stays open if a container gets an address first.
 * 5. `moved`: the same without the cooldown, for a sticky address that moves to another node, or on a draining node.
 *
 * Closing comes before withdrawing, because withdrawal alone leaves a block that is in use open.
 */

import type { Cidr } from '../../address/types.ts';
import type { Piece } from '../contract/index.ts';
import {
  type BlockPhase,
  blockKey,
  isOfflineBlock,
  isSticky,
  isStickyAwaited,
  type NodeState,
  sliceOf,
  type Turn,
} from '../state/index.ts';
import { isKeptRange } from './ranges.ts';
import { sendBlockEffect } from './requests.ts';

/** Why allocation from a block stops. The top of this file describes each cause. */
export type CloseCause = 'doubt' | 'foreign' | 'leaving' | 'spare' | 'moved';

interface CloseTransition {
  /** The block phases in which this cause for stopping allocation applies. Blocks in other phases are left alone. */
  readonly from: readonly BlockPhase[];
  readonly to: BlockPhase;
  readonly effects: readonly ('closeBlock' | 'withdrawBlock')[];
}

const activePhases: readonly BlockPhase[] = ['found', 'opening', 'late', 'open', 'withdrawing'];

const transitionsByCause: Readonly<Record<CloseCause, CloseTransition>> = {
  doubt: { from: activePhases, to: 'closed', effects: ['closeBlock'] },
  // A block that turns out to be another member's may already be `closed`, because it was in doubt. `foreign` covers
  // that phase too, so that the block's allocations count as orphaned and the block is not reused.
  foreign: {
    from: [...activePhases, 'closed', 'lent'],
    to: 'lost',
    effects: ['closeBlock', 'withdrawBlock'],
  },
  leaving: {
    from: ['late', 'open'],
    to: 'withdrawing',
    effects: ['closeBlock', 'withdrawBlock'],
  },
  spare: { from: ['open'], to: 'withdrawing', effects: ['withdrawBlock'] },
  moved: { from: ['open', 'lent'], to: 'withdrawing', effects: ['withdrawBlock'] },
};

/** Closes or withdraws one block, as the cause requires. */
export function closeBlock(turn: Turn, cause: CloseCause, pool: string, prefix: Cidr): void {
  const block = sliceOf(turn.state, 'blocks').blocks.get(blockKey(pool, prefix));
  const { from, to, effects } = transitionsByCause[cause];
  if (block === undefined || !from.includes(block.phase)) return;
  if (to === 'withdrawing' && cause !== 'leaving' && isHeld(turn.state, pool, prefix)) return;
  if (cause === 'spare' && turn.state.offline?.awaitsChoice) return;
  block.phase = to;
  const cooldownOption = cause === 'moved' ? { skipsCooldown: true as const } : {};
  for (const type of effects) sendBlockEffect(turn, { type, pool, prefix, ...cooldownOption });
}

/**
 * Withdraws the pool's block that has been empty longest. A block that was opened for a waiting container qualifies
 * only after `openMs`. The last open block stays open, and moves only if another node requests that specific block (see
 * `isClosable`).
 */
export function withdrawLongestEmptyBlock(turn: Turn, pool: string, openMs: number): void {
  const [first] = emptyOpenBlocks(turn, pool, openMs).sort(
    (a, b) => a.emptySinceMs - b.emptySinceMs,
  );
  if (first !== undefined && countOpenBlocks(turn, pool) > 1)
    closeBlock(turn, 'spare', pool, first.prefix);
}

/**
 * Withdraws this block if it is empty. A block that was opened for a waiting container must have been open for
 * `openMs`. The last open block stays, unless `hasReplacement` says that the reserve can replace it.
 */
export function withdrawIfEmpty(
  turn: Turn,
  { pool, prefix }: { readonly pool: string; readonly prefix: Cidr },
  openMs: number,
  hasReplacement: boolean,
): void {
  const isEmpty = emptyOpenBlocks(turn, pool, openMs).some((block) => block.prefix === prefix);
  if (isEmpty && (hasReplacement || countOpenBlocks(turn, pool) > 1))
    closeBlock(turn, 'spare', pool, prefix);
}

/**
 * A block stays open for at least this long, so that the container it was opened for can take an address. Milliseconds.
 */
const minOpenMs = 500;
/** A block stays open this long if its container may also need a block of another pool. Milliseconds. */
const minDualStackOpenMs = 1_500;

/**
 * True if this open block, provided that it is empty, may be closed and granted for a container on another node. Even
 * this node's last open block can qualify.
 */
export function isClosable(turn: Turn, pool: string, prefix: Cidr): boolean {
  return !isOfflineBlock(turn.state, pool, prefix) && isClosableOnRequest(turn, pool, prefix);
}

/** Like `isClosable`, but also true for an offline block. The caller checks that it is movable. */
export function isClosableOnRequest({ state, env }: Turn, pool: string, prefix: Cidr): boolean {
  const block = state.blocks.get(blockKey(pool, prefix));
  if (block?.phase !== 'open') return false;
  if (isSticky(state, pool, prefix) || isHeld(state, pool, prefix)) return false;
  const openMs = env.nowMs - block.openedAtMs;
  if (openMs < minOpenMs) return false;
  return openMs >= minDualStackOpenMs || !awaitsBlockOfLaterPool(state, pool, env.nowMs);
}

/**
 * True while this node searches in a pool whose name sorts after `pool`, or has just opened a block of one for a waiting
 * container. That order breaks the tie between two nodes whose dual-stack containers would keep swapping their blocks.
 */
function awaitsBlockOfLaterPool(
  { searches, blocks }: Turn['state'],
  pool: string,
  nowMs: number,
): boolean {
  const justOpened = [...blocks.values()].filter(
    ({ isAwaited, openedAtMs }) => isAwaited && nowMs - openedAtMs < minOpenMs,
  );
  return [...searches.values(), ...justOpened].some((each) => each.pool > pool);
}

function countOpenBlocks({ state }: Turn, pool: string): number {
  let count = 0;
  for (const block of state.blocks.values())
    if (block.pool === pool && block.phase === 'open') count += 1;
  return count;
}

/** Open blocks that no container uses, except offline blocks and those kept for a name. */
function emptyOpenBlocks({ state, env }: Turn, pool: string, openMs: number) {
  return [...state.blocks.values()].flatMap((block) => {
    const { prefix, openedAtMs, isAwaited, isCounted, emptySinceMs } = block;
    const isOpen = block.pool === pool && block.phase === 'open';
    if (isOpen && isOfflineBlock(state, pool, prefix)) return [];
    if (isOpen && (isSticky(state, pool, prefix) || isHeld(state, pool, prefix))) return [];
    const isOpenLongEnough = !isAwaited || env.nowMs - openedAtMs >= openMs;
    return isOpen && isCounted && isOpenLongEnough && emptySinceMs !== undefined
      ? [{ prefix, emptySinceMs }]
      : [];
  });
}

/** Closes or withdraws every block, as the cause requires. */
export function closeAllBlocks(turn: Turn, cause: CloseCause): void {
  for (const { pool, prefix } of turn.state.blocks.values()) closeBlock(turn, cause, pool, prefix);
}

const closedPhases: ReadonlySet<BlockPhase> = new Set([
  'closed',
  'lost',
  'lent',
  'borrowed',
  'withdrawn',
]);

/** True while containers may get addresses on this node. */
export function isServingAddresses({ blocks }: NodeState): boolean {
  return [...blocks.values()].some(({ phase }) => !closedPhases.has(phase));
}

/**
 * The blocks of a pool in which containers may still find an address. That includes those that an earlier start left
 * open, whose capacity is not known yet.
 */
export function blocksWithRoom({ blocks }: NodeState, name: string): readonly Cidr[] {
  return [...blocks.values()]
    .filter(({ pool, phase }) => pool === name && !closedPhases.has(phase))
    .filter(({ phase, used, usable }) => used < usable || (phase === 'found' && usable === 0))
    .map(({ prefix }) => prefix);
}

/** True for a block that stays open while it is empty: a range, or a block with an address that is live without a claim. */
export function isHeld(state: NodeState, pool: string, prefix: Cidr): boolean {
  return state.held.has(blockKey(pool, prefix)) || isKeptRange(state, { pool, prefix });
}

/**
 * Handles another node's request for this block. If the block's address is kept for a sticky name and unused, withdraws
 * the block at once, so that it can be granted on the next request. Returns false if a container on this node waits for
 * the block.
 */
export function yieldStickyBlock(turn: Turn, { pool, prefix }: Piece): boolean {
  const { state } = turn;
  if (isStickyAwaited(state, pool, prefix)) return false;
  if (!isSticky(state, pool, prefix) || isOfflineBlock(state, pool, prefix)) return true;
  if (state.blocks.get(blockKey(pool, prefix))?.used === 0) closeBlock(turn, 'moved', pool, prefix);
  return true;
}
