/** What the run directory says of this node's blocks. */
import type { Cidr } from '../../address/types.ts';
import type { BlockUsage } from '../contract/index.ts';
import { type BlockPhase, blockKey, lower, sliceOf, type Turn } from '../state/index.ts';
import { watchStrays } from './letGo.ts';

/**
 * Notes how many addresses are in use; a block that is not listed is empty. Returns how many were taken since the count
 * before, by pool. A first count may be about containers of an earlier start: it says nothing of the pace.
 */
export function noteUse(turn: Turn, usages: readonly BlockUsage[]): ReadonlyMap<string, number> {
  const { state, env } = turn;
  const used = new Map(usages.map((each) => [blockKey(each.pool, each.prefix), each.used]));
  const taken = new Map<string, number>();
  for (const [key, block] of sliceOf(state, 'blocks').blocks) {
    const before = block.used;
    block.used = used.get(key) ?? 0;
    const more = block.isCounted ? Math.max(0, block.used - before) : 0;
    block.isCounted = true;
    if (more > 0) taken.set(block.pool, (taken.get(block.pool) ?? 0) + more);
    if (block.used > 0) block.emptySinceMs = undefined;
    else block.emptySinceMs ??= env.nowMs;
  }
  watchStrays(turn);
  return taken;
}

/** A block is open in the run directory. True the first time; false when it came into use again and stays open. */
export function noteOpened({ state, env }: Turn, pool: string, prefix: Cidr): boolean {
  const block = sliceOf(state, 'blocks').blocks.get(blockKey(pool, prefix));
  if (block?.isPublishing) block.isPublishing = false;
  if (block?.phase === 'withdrawing') block.phase = 'open';
  if (block?.phase !== 'opening' && block?.phase !== 'late') return false;
  block.phase = 'open';
  block.openedAtMs = env.nowMs;
  return true;
}

/**
 * A block of this node is lost in the run directory: it offers nothing any more. It counts as on its way out, which goes on once
 * an operator vouches for its containers.
 */
export function noteWiped({ state }: Turn, pool: string, prefix: Cidr): void {
  const block = sliceOf(state, 'blocks').blocks.get(blockKey(pool, prefix));
  if (block?.isPublishing) block.isPublishing = false;
  if (block !== undefined && offering.has(block.phase)) block.phase = 'withdrawing';
}

const offering: ReadonlySet<BlockPhase> = new Set(['opening', 'late', 'open']);

/** A withdrawn block is gone from the run directory. True when it is this node's, and may go back to reserve. */
export function noteWithdrawn(turn: Turn, pool: string, prefix: Cidr): boolean {
  const { blocks, blockRequests } = sliceOf(turn.state, 'blocks');
  const key = blockKey(pool, prefix);
  blockRequests.delete(key);
  lower(turn, 'strays', key);
  const block = blocks.get(key);
  if (block === undefined) return false;
  const { quarantined, booted } = turn.state;
  // In quarantine nothing is given up: another process may use what is in the register, or it is others' already. Nor
  // before this start is confirmed, which opens what is this node's.
  if (quarantined || !booted || block.phase === 'lost' || block.phase === 'borrowed') {
    blocks.delete(key);
    watchStrays(turn);
    return false;
  }
  block.phase = 'withdrawn';
  return true;
}

/** The register has a withdrawn block in reserve again: it is no block of the run directory any more. */
export function noteReleased({ state }: Turn, pool: string, prefix: Cidr): void {
  const { blocks } = sliceOf(state, 'blocks');
  const key = blockKey(pool, prefix);
  // A block that was found open during the write may have containers. Its record keeps it from being granted.
  if (blocks.get(key)?.phase !== 'lost') blocks.delete(key);
}
