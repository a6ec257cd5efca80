/**
 * Blocks whose one address is in a handover. On both nodes they are closed, so that no other container can claim it.
 */
import type { HandoverRole } from '../../claims/allocation/handover.ts';
import type { Piece } from '../contract/index.ts';
import {
  type BlockPhase,
  blockKey,
  estateOf,
  type NodeState,
  sliceOf,
  type Turn,
} from '../state/index.ts';
import { amendBlockEffect, sendBlockEffect } from './requests.ts';

/** True if the register earmarks this block for another node. */
export function isEarmarked(state: NodeState, { pool, prefix }: Piece): boolean {
  return estateOf(state).holdings.some(
    (each) => each.promisedTo !== undefined && each.prefix === prefix && each.pool === pool,
  );
}

function trackBlock({ state, env }: Turn, { pool, prefix }: Piece, phase: BlockPhase): void {
  const counts = { usable: 1, used: 0, isCounted: true, emptySinceMs: env.nowMs };
  const block = { pool, prefix, phase, openedAtMs: env.nowMs, isAwaited: false, ...counts };
  sliceOf(state, 'blocks').blocks.set(blockKey(pool, prefix), block);
}

const handoverPhases: readonly BlockPhase[] = ['found', 'opening', 'late', 'open', 'borrowed'];

/** Closes a block of this node for a handover. With `vm`, the run directory answers whether that VM has the address. */
export function closeForHandover(turn: Turn, { pool, prefix }: Piece, vm?: string): void {
  const block = sliceOf(turn.state, 'blocks').blocks.get(blockKey(pool, prefix));
  const shouldClose = block !== undefined && handoverPhases.includes(block.phase);
  if (block === undefined) trackBlock(turn, { pool, prefix }, 'lent');
  else if (shouldClose) block.phase = 'lent';
  const handoverCheckField =
    vm === undefined ? {} : { handover: { role: 'lend', vm } satisfies HandoverRole };
  const effect = { type: 'closeBlock', pool, prefix, ...handoverCheckField } as const;
  if (shouldClose) sendBlockEffect(turn, effect);
  // The block needs no closing, so this request only checks that the VM has its address. Reuse the number of the
  // block's latest request, so that the answer to a pending withdrawal is not dropped as superseded.
  else if (vm !== undefined) amendBlockEffect(turn, effect);
}

/** Reopens a block of this node that was closed for a handover. The block keeps its allocated address. */
export function reopenAfterHandover(turn: Turn, { pool, prefix }: Piece): void {
  const { state, env } = turn;
  const block = sliceOf(state, 'blocks').blocks.get(blockKey(pool, prefix));
  if (block?.phase !== 'lent' && block?.phase !== 'borrowed') return;
  block.phase = 'opening';
  block.openedAtMs = env.nowMs;
  sendBlockEffect(turn, { type: 'reopenBlock', pool, prefix });
}

/** Puts another node's block into the run directory for a pod of this VM. */
export function addHandoverBlock(turn: Turn, { pool, prefix }: Piece, vm: string): void {
  trackBlock(turn, { pool, prefix }, 'borrowed');
  sendBlockEffect(turn, { type: 'closeBlock', pool, prefix, handover: { role: 'borrow', vm } });
}

/**
 * Handles a borrowed block that could not be withdrawn, because a pod has its address. Reopens the block if this node
 * has become its owner in the meantime.
 */
export function keepHandoverBlock(turn: Turn, piece: Piece): void {
  const block = sliceOf(turn.state, 'blocks').blocks.get(blockKey(piece.pool, piece.prefix));
  if (block === undefined) return;
  const isOwn = block.phase === 'open';
  block.phase = 'borrowed';
  if (isOwn) reopenAfterHandover(turn, piece);
  closeHandoverBlocks(turn);
}

/**
 * If this node's space is in doubt, closes the blocks that it borrowed for handovers, so that not even their VMs can
 * claim the addresses. A running pod keeps its address, and its handover stays valid.
 */
export function closeHandoverBlocks(turn: Turn): void {
  const { state } = turn;
  if (!state.isInDoubt) return;
  for (const { pool, prefix, phase } of state.blocks.values())
    if (phase === 'borrowed') sendBlockEffect(turn, { type: 'closeBlock', pool, prefix });
}

/**
 * Withdraws a block that this node borrowed for a handover. Call it even if the block is missing from the run
 * directory: the answer `withdrawn` then proves that the block was not wiped while a pod used it.
 */
export function withdrawHandoverBlock(turn: Turn, { pool, prefix }: Piece): void {
  trackBlock(turn, { pool, prefix }, 'lost');
  sendBlockEffect(turn, { type: 'withdrawBlock', pool, prefix, skipsCooldown: true });
}
