/**
 * Opens a host's closed ranges again, because the host takes no others in their place.
 *
 * Guarantee: a range reopens only while the stored register has it, and nothing casts doubt on its owner. The run
 * directory decides the rest: it keeps the range's allocations, and reports `wiped` instead if any may be lost.
 */
import type { Piece } from '../contract/index.ts';
import { blockKey, mayOpenBlocks, sliceOf, type Turn } from '../state/index.ts';
import { openCommittedBlock, reopenWithdrawnBlock, undoubtedBlocks } from './open.ts';
import { closedRangesOf, mustStayOpen } from './ranges.ts';
import { sendBlockEffect } from './requests.ts';

/** Reopens the ranges that are being withdrawn or have left the run directory, as after an accepted loss. */
export function reopenClosedRanges(turn: Turn): void {
  const { state, env } = turn;
  if (!mayOpenBlocks(state) || state.quarantined) return;
  // A block that was just committed is opened by its own write, once that is stored.
  if (state.inFlight !== undefined || state.register.decided.length > 0) return;
  reopenUnreleasedBlocks(turn);
  const { blocks } = sliceOf(state, 'blocks');
  let undoubted: ReadonlySet<string> | undefined;
  for (const pool of state.pools.values()) {
    for (const prefix of closedRangesOf(state, pool)) {
      const key = blockKey(pool.name, prefix);
      const block = blocks.get(key);
      if (block !== undefined && block.phase !== 'withdrawing') continue;
      undoubted ??= undoubtedBlocks(turn);
      if (!undoubted.has(key)) continue;
      if (block === undefined) {
        openCommittedBlock(turn, pool, prefix);
        continue;
      }
      block.phase = 'opening';
      block.openedAtMs = env.nowMs;
      sendBlockEffect(turn, { type: 'reopenBlock', pool: pool.name, prefix });
    }
  }
}

/** Opens the blocks that a quarantine has kept committed, as a restart would. They would otherwise stay unusable. */
function reopenUnreleasedBlocks(turn: Turn): void {
  const { blocks, unreleased } = sliceOf(turn.state, 'blocks');
  if (unreleased.size === 0) return;
  const undoubted = undoubtedBlocks(turn);
  for (const [key, { pool: name, prefix }] of unreleased) {
    const pool = turn.state.pools.get(name);
    if (pool && !blocks.has(key) && undoubted.has(key)) openCommittedBlock(turn, pool, prefix);
  }
  unreleased.clear();
}

/** Opens an own block that has just left the run directory empty, if it is a range. Returns false if it is none. */
export function reopenWithdrawnRange(turn: Turn, block: Piece): boolean {
  if (!mustStayOpen(turn.state, block)) return false;
  if (!undoubtedBlocks(turn).has(blockKey(block.pool, block.prefix))) return false;
  reopenWithdrawnBlock(turn, block);
  return true;
}
