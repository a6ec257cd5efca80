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
import { amendRequest, requestBlock } from './requests.ts';

/** True if the register earmarks this block for another node. */
export function isEarmarked(state: NodeState, { pool, prefix }: Piece): boolean {
  return estateOf(state).holdings.some(
    (each) => each.promisedTo !== undefined && each.prefix === prefix && each.pool === pool,
  );
}

function enter({ state, env }: Turn, { pool, prefix }: Piece, phase: BlockPhase): void {
  const counts = { usable: 1, used: 0, isCounted: true, emptySinceMs: env.nowMs };
  const block = { pool, prefix, phase, openedAtMs: env.nowMs, isAwaited: false, ...counts };
  sliceOf(state, 'blocks').blocks.set(blockKey(pool, prefix), block);
}

const lendable: readonly BlockPhase[] = ['found', 'opening', 'late', 'open', 'borrowed'];

/** Closes a block of this node for a handover. With `vm`, the run directory answers whether that VM has the address. */
export function lend(turn: Turn, { pool, prefix }: Piece, vm?: string): void {
  const block = sliceOf(turn.state, 'blocks').blocks.get(blockKey(pool, prefix));
  const closes = block !== undefined && lendable.includes(block.phase);
  if (block === undefined) enter(turn, { pool, prefix }, 'lent');
  else if (closes) block.phase = 'lent';
  const check = vm === undefined ? {} : { handover: { role: 'lend', vm } satisfies HandoverRole };
  const effect = { type: 'closeBlock', pool, prefix, ...check } as const;
  if (closes) requestBlock(turn, effect);
  // The block needs no closing, so this request only checks that the VM has its address. Reuse the number of the
  // block's latest request, so that the answer to a pending withdrawal is not dropped as superseded.
  else if (vm !== undefined) amendRequest(turn, effect);
}

/** Reopens a block of this node that was closed for a handover. The block keeps its allocated address. */
export function reopenShared(turn: Turn, { pool, prefix }: Piece): void {
  const { state, env } = turn;
  const block = sliceOf(state, 'blocks').blocks.get(blockKey(pool, prefix));
  if (block?.phase !== 'lent' && block?.phase !== 'borrowed') return;
  block.phase = 'opening';
  block.openedAtMs = env.nowMs;
  requestBlock(turn, { type: 'reopenBlock', pool, prefix });
}

/** Puts another node's block into the run directory for a pod of this VM. */
export function borrow(turn: Turn, { pool, prefix }: Piece, vm: string): void {
  enter(turn, { pool, prefix }, 'borrowed');
  requestBlock(turn, { type: 'closeBlock', pool, prefix, handover: { role: 'borrow', vm } });
}

/**
 * Handles a borrowed block that could not be withdrawn, because a pod has its address. Reopens the block if this node
 * has become its owner in the meantime.
 */
export function keepBorrowed(turn: Turn, at: Piece): void {
  const block = sliceOf(turn.state, 'blocks').blocks.get(blockKey(at.pool, at.prefix));
  if (block === undefined) return;
  const isOwn = block.phase === 'open';
  block.phase = 'borrowed';
  if (isOwn) reopenShared(turn, at);
  closeBorrowed(turn);
}

/**
 * If this node's space is in doubt, closes the blocks that it borrowed for handovers, so that not even their VMs can
 * claim the addresses. A running pod keeps its address, and its handover stays valid.
 */
export function closeBorrowed(turn: Turn): void {
  const { state } = turn;
  if (!state.isInDoubt) return;
  for (const { pool, prefix, phase } of state.blocks.values())
    if (phase === 'borrowed') requestBlock(turn, { type: 'closeBlock', pool, prefix });
}

/**
 * Withdraws a block that this node borrowed for a handover. Call it even if the block is missing from the run
 * directory: the answer `withdrawn` then proves that the block was not wiped while a pod used it.
 */
export function withdrawHandoverBlock(turn: Turn, { pool, prefix }: Piece): void {
  enter(turn, { pool, prefix }, 'lost');
  requestBlock(turn, { type: 'withdrawBlock', pool, prefix, skipsCooldown: true });
}
