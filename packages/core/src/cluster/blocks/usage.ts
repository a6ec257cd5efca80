/** Handles the run directory's reports about this node's blocks. */
import type { Cidr } from '../../address/types.ts';
import type { BlockUsage } from '../contract/index.ts';
import { type BlockPhase, blockKey, clearAlarm, sliceOf, type Turn } from '../state/index.ts';
import { updateOrphanAlarm } from './unowned.ts';

/**
 * Records how many addresses each block has in use. A block that is missing from `usages` is empty. Returns, for each
 * pool, the increase since the last report. A block's first report adds nothing to that increase, because it may
 * include containers from before this start.
 */
export function recordUsage(
  turn: Turn,
  usages: readonly BlockUsage[],
): ReadonlyMap<string, number> {
  const { state, env } = turn;
  const reported = new Map(usages.map((each) => [blockKey(each.pool, each.prefix), each]));
  const increaseByPool = new Map<string, number>();
  for (const [key, block] of sliceOf(state, 'blocks').blocks) {
    const before = block.used;
    const { used = 0, previous } = reported.get(key) ?? {};
    block.used = used;
    if (previous !== block.previous) block.previous = previous;
    const increase = block.isCounted ? Math.max(0, block.used - before) : 0;
    block.isCounted = true;
    if (increase > 0)
      increaseByPool.set(block.pool, (increaseByPool.get(block.pool) ?? 0) + increase);
    if (block.used > 0) block.emptySinceMs = undefined;
    else block.emptySinceMs ??= env.nowMs;
  }
  updateOrphanAlarm(turn);
  return increaseByPool;
}

/**
 * Handles the run directory's report that a block is open. Returns true if the block has just opened, and false if it
 * merely stays open after an attempted withdrawal.
 */
export function recordBlockOpened({ state, env }: Turn, pool: string, prefix: Cidr): boolean {
  const block = sliceOf(state, 'blocks').blocks.get(blockKey(pool, prefix));
  if (block?.isPublishing) block.isPublishing = false;
  if (block?.phase === 'withdrawing') block.phase = 'open';
  if (block?.phase !== 'opening' && block?.phase !== 'late') return false;
  block.phase = 'open';
  block.openedAtMs = env.nowMs;
  return true;
}

/**
 * A block was wiped from the run directory, so it no longer counts as free space. It stays `withdrawing` until an
 * operator accepts the loss.
 */
export function recordBlockWiped({ state }: Turn, pool: string, prefix: Cidr): void {
  const block = sliceOf(state, 'blocks').blocks.get(blockKey(pool, prefix));
  if (block?.isPublishing) block.isPublishing = false;
  if (block !== undefined && allocatablePhases.has(block.phase)) block.phase = 'withdrawing';
}

const allocatablePhases: ReadonlySet<BlockPhase> = new Set(['opening', 'late', 'open']);

/**
 * Handles the report that a withdrawn block has left the run directory. Returns true if this node owns the block and
 * may return it to the reserve.
 */
export function recordBlockWithdrawn(turn: Turn, pool: string, prefix: Cidr): boolean {
  const { blocks, blockRequests, unreleased } = sliceOf(turn.state, 'blocks');
  const key = blockKey(pool, prefix);
  blockRequests.delete(key);
  clearAlarm(turn, 'strays', key);
  const block = blocks.get(key);
  if (block === undefined) return false;
  const { quarantined, booted } = turn.state;
  // A quarantined node releases no block, because a clone may be using it, or it may belong to another member. A node
  // that has not booted releases none either, because the boot reopens its blocks.
  if (quarantined || !booted || block.phase === 'lost' || block.phase === 'borrowed') {
    blocks.delete(key);
    if (quarantined) unreleased.set(key, { pool, prefix });
    updateOrphanAlarm(turn);
    return false;
  }
  block.phase = 'withdrawn';
  return true;
}

/** Stops tracking a withdrawn block, which the register has returned to the reserve. */
export function recordBlockReleased({ state }: Turn, pool: string, prefix: Cidr): void {
  const { blocks } = sliceOf(state, 'blocks');
  const key = blockKey(pool, prefix);
  // Keep tracking a `lost` block, so that it is not granted. It was found open during the write, and may have
  // containers.
  if (blocks.get(key)?.phase !== 'lost') blocks.delete(key);
}
