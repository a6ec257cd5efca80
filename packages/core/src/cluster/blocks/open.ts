/** How blocks of this node open in the run directory, and what they offer. */
import { prefixOf } from '../../address/index.ts';
import type { Cidr } from '../../address/types.ts';
import { bookPool, usableCount } from '../../book/index.ts';
import { ofUse } from '../../estate/index.ts';
import type { Pool } from '../../pool/types.ts';
import type { Piece } from '../contract/index.ts';
import {
  blockKey,
  type Durable,
  estateOf,
  isKept,
  type NodeState,
  sliceOf,
  type Turn,
  unusableIn,
} from '../state/index.ts';
import { isYielding } from '../writes/index.ts';
import { watchDisputes } from './disputes.ts';
import { requestBlock } from './requests.ts';
import { isPromised, lend, reopenShared } from './shared.ts';

/**
 * A block that is not open after this time is not counted on. An earlier life of this agent may have been draining it,
 * and its containers may stay for ever. Milliseconds.
 */
export const openingMs = 2_000;

/** True where this node has a block of the pool that gives addresses out, or will in a moment. */
export function hasOpen({ blocks }: NodeState, { name }: Pool): boolean {
  for (const { pool, phase } of blocks.values())
    if (pool === name && (phase === 'open' || phase === 'opening')) return true;
  return false;
}

/** Addresses that containers could take now, in blocks that are open or about to be. */
export function freeCommitted(state: NodeState, pool: Pool): number {
  let free = 0;
  for (const block of state.blocks.values()) {
    const isOffline = block.phase === 'found' && (state.offline?.untilMs ?? 0) > 0;
    if (block.phase !== 'open' && block.phase !== 'opening' && !isOffline) continue;
    if (isKept(state, block.pool, block.prefix)) continue;
    if (block.pool === pool.name) free += Math.max(0, block.usable - block.used);
  }
  return free;
}

/**
 * Opens a committed block for new addresses. `isNew`: it was committed just now, and is empty; the use of others is
 * known from the start of the agent on. Opens nothing while it is in doubt what this node owns, nor what a ruling takes from it:
 * either may have begun while the write was under way.
 */
export function openBlock(turn: Turn, _: Durable, pool: Pool, prefix: Cidr, isNew: boolean): void {
  open(turn, pool, prefix, isNew);
}

/** Opens an offline block that was withdrawn empty, and is still committed. */
export function openAgain(turn: Turn, { pool: name, prefix }: Piece): void {
  const pool = turn.state.pools.get(name);
  if (pool !== undefined) open(turn, pool, prefix, true);
}

/** Opens an offline block before this start has booted. Like a block that was found, it serves until the register says whose it is. */
export function openUnconfirmed(turn: Turn, { pool: name, prefix }: Piece): void {
  const { state, env } = turn;
  const pool = state.pools.get(name);
  if (pool === undefined) return;
  const { blocks } = sliceOf(state, 'blocks');
  const key = blockKey(name, prefix);
  const usable = usableCount(bookPool(pool), prefixOf(prefix), unusableIn(state, name));
  const found = blocks.get(key);
  if (found !== undefined) {
    found.usable = usable;
    return;
  }
  const empty = { used: 0, isCounted: true, emptySinceMs: env.nowMs };
  const opening = { openedAtMs: env.nowMs, isAwaited: true, isPublishing: true };
  blocks.set(key, { pool: name, prefix, phase: 'found', usable, ...empty, ...opening });
  requestBlock(turn, { type: 'publishBlock', pool: name, prefix, isNew: false });
}

function open(turn: Turn, pool: Pool, prefix: Cidr, isNew: boolean): void {
  const { state, env } = turn;
  if (state.isInDoubt || isYielding(state, pool.name, prefix)) return;
  const key = blockKey(pool.name, prefix);
  const { blocks } = sliceOf(state, 'blocks');
  const found = blocks.get(key);
  // It is being withdrawn, from a time when it was not this node's: that ends first, then it goes back to reserve.
  if (found?.phase === 'lost') {
    found.phase = 'withdrawing';
    return;
  }
  const at = { pool: pool.name, prefix };
  if (!isNew && isPromised(state, at)) return lend(turn, at);
  if (found?.phase === 'borrowed') return reopenShared(turn, at);
  blocks.set(key, {
    pool: pool.name,
    prefix,
    phase: 'opening',
    openedAtMs: env.nowMs,
    isAwaited: state.wanted.has(pool.name),
    usable: usableCount(bookPool(pool), prefixOf(prefix), unusableIn(state, pool.name)),
    used: found?.used ?? 0,
    isCounted: isNew || found !== undefined,
    emptySinceMs: found === undefined ? env.nowMs : found.emptySinceMs,
  });
  // The answer that is under way may be `withdrawn`. A second request would reopen a block that is then released.
  if (found?.phase === 'found' && found.isPublishing === true) return;
  requestBlock(turn, { type: 'publishBlock', pool: pool.name, prefix, isNew });
}

/** Opens every committed block after a start. What is disputed closes at once: nothing new in the set will say so. */
export function openAll(turn: Turn, durable: Durable): void {
  for (const pool of turn.state.pools.values()) {
    for (const { prefix } of ofUse(estateOf(turn.state).holdings, pool.name, 'committed')) {
      openBlock(turn, durable, pool, prefix, false);
    }
  }
  watchDisputes(turn);
}

/**
 * Opens committed blocks that this start did not commit as far as it knows. Example: a write got no quorum in time and
 * was taken for lost; then another guardian built upon it, and so it was decided all the same.
 */
export function openMissing(turn: Turn, durable: Durable): void {
  const { state } = turn;
  if (!state.booted || state.quarantined || state.isLeaving) return;
  for (const pool of state.pools.values()) {
    for (const { prefix } of ofUse(estateOf(state).holdings, pool.name, 'committed')) {
      const { phase = 'borrowed' } = state.blocks.get(blockKey(pool.name, prefix)) ?? {};
      if (phase === 'borrowed') openBlock(turn, durable, pool, prefix, false);
    }
  }
}

/** Stops counting on blocks that should be open by now. */
export function openingDue(turn: Turn): void {
  const { state, env } = turn;
  for (const block of sliceOf(state, 'blocks').blocks.values()) {
    const isLate = env.nowMs - block.openedAtMs >= openingMs;
    if (block.phase === 'opening' && isLate) block.phase = 'late';
  }
}
