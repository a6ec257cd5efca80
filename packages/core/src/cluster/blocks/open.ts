/** Opens this node's blocks in the run directory, and counts their free addresses. */
import { prefixOf } from '../../address/index.ts';
import type { Cidr } from '../../address/types.ts';
import { bookPool, usableCount } from '../../book/index.ts';
import { ofUse } from '../../estate/index.ts';
import type { Pool } from '../../pool/types.ts';
import type { Piece } from '../contract/index.ts';
import {
  type BlockState,
  blockKey,
  estateOf,
  isSticky,
  type NodeState,
  type ProofOfPersist,
  sliceOf,
  type Turn,
  unusablePrefixes,
} from '../state/index.ts';
import { isYielding } from '../writes/index.ts';
import { checkDisputes } from './disputes.ts';
import { closeForHandover, isEarmarked, reopenAfterHandover } from './handover.ts';
import { keepsRanges, mustStayOpen } from './ranges.ts';
import { sendBlockEffect } from './requests.ts';
import { committedKeys } from './unowned.ts';
import { usableEstate } from './usableEstate.ts';

/**
 * A block that has not opened after this time no longer counts as free space. An earlier start may have been closing
 * it, and its containers may never end. Milliseconds.
 */
export const openTimeoutMs = 2_000;

/**
 * Replaces `openTimeoutMs` for a block that the run directory did not have. It normally waits only for the check of the
 * host's addresses, for which any other block would wait too.
 */
const longOpenTimeoutMs = 60_000;

/** The time at which an opening block becomes `late`. */
export function openDeadlineMs({ openedAtMs, hasLongTimeout }: Readonly<BlockState>): number {
  return openedAtMs + (hasLongTimeout ? longOpenTimeoutMs : openTimeoutMs);
}

/** True if this node has a block of the pool that is open or opening. */
export function hasOpenOrOpeningBlock({ blocks }: NodeState, { name }: Pool): boolean {
  for (const { pool, phase } of blocks.values())
    if (pool === name && (phase === 'open' || phase === 'opening')) return true;
  return false;
}

/** True if plugins may allocate from this block, which was found or opened before this start has booted. */
function isUsableOffline({ offline }: NodeState, { pool, prefix }: Piece): boolean {
  if ((offline?.untilMs ?? 0) > 0) return true;
  const pinned = offline?.hasOpenedPins ? offline.stored?.pinned : undefined;
  return pinned?.some((each) => each.pool === pool && each.prefix === prefix) === true;
}

/** Addresses that containers could take now, in blocks that are open or about to be. */
export function countFreeAddresses(state: NodeState, pool: Pool): number {
  let free = 0;
  for (const block of state.blocks.values()) {
    const isOffline = block.phase === 'found' && isUsableOffline(state, block);
    if (block.phase !== 'open' && block.phase !== 'opening' && !isOffline) continue;
    if (isSticky(state, block.pool, block.prefix)) continue;
    if (block.pool === pool.name) free += Math.max(0, block.usable - block.used);
  }
  return free;
}

/**
 * Opens a committed block for allocation. `isNew`: it was just committed, so it is empty; other blocks keep the usage
 * found at startup. Does nothing if this node's ownership is in doubt, or it is yielding the block after a dispute
 * resolution: either may have begun during the write.
 */
export function openBlock(
  turn: Turn,
  _: ProofOfPersist,
  pool: Pool,
  prefix: Cidr,
  isNew: boolean,
): void {
  beginOpeningBlock(turn, pool, prefix, { isNew });
}

/** Opens a block that the stored register has, and that this start does not track. */
export function openCommittedBlock(turn: Turn, pool: Pool, prefix: Cidr): void {
  beginOpeningBlock(turn, pool, prefix, { isNew: false });
}

/** The `blockKey` of each committed block whose ownership is not in doubt. */
export function undoubtedBlocks(turn: Turn): ReadonlySet<string> {
  return committedKeys(usableEstate(turn, 'own'));
}

/** Opens a block that was withdrawn empty, and is still committed. */
export function reopenWithdrawnBlock(turn: Turn, { pool: name, prefix }: Piece): void {
  const pool = turn.state.pools.get(name);
  if (pool !== undefined) beginOpeningBlock(turn, pool, prefix, { isNew: true });
}

/**
 * Opens an offline block before this start has booted. Like a block found at startup, it is used until the register has
 * been read.
 */
export function openOfflineBlockEarly(turn: Turn, { pool: name, prefix }: Piece): void {
  const { state, env } = turn;
  const pool = state.pools.get(name);
  if (pool === undefined) return;
  const { blocks } = sliceOf(state, 'blocks');
  const key = blockKey(name, prefix);
  const usableAddressCount = usableCount(
    bookPool(pool),
    prefixOf(prefix),
    unusablePrefixes(state, name),
  );
  const existing = blocks.get(key);
  if (existing !== undefined) {
    existing.usable = usableAddressCount;
    return;
  }
  const emptyUsage = { used: 0, isCounted: true, emptySinceMs: env.nowMs };
  const openingFields = { openedAtMs: env.nowMs, isAwaited: true, isPublishing: true };
  blocks.set(key, {
    pool: name,
    prefix,
    phase: 'found',
    usable: usableAddressCount,
    ...emptyUsage,
    ...openingFields,
  });
  sendBlockEffect(turn, { type: 'publishBlock', pool: name, prefix, isNew: false });
}

/** `mayReopen`: if the block is a range that an earlier start closed, it opens with its allocations instead of draining. */
function beginOpeningBlock(
  turn: Turn,
  pool: Pool,
  prefix: Cidr,
  { isNew, mayReopen = false }: { readonly isNew: boolean; readonly mayReopen?: boolean },
): void {
  const { state, env } = turn;
  if (state.isInDoubt || isYielding(state, pool.name, prefix)) return;
  const key = blockKey(pool.name, prefix);
  const { blocks } = sliceOf(state, 'blocks');
  const existing = blocks.get(key);
  // The block is still being withdrawn, because this node did not own it earlier. Let the withdrawal finish, after
  // which the block returns to the reserve.
  if (existing?.phase === 'lost') {
    existing.phase = 'withdrawing';
    return;
  }
  const piece = { pool: pool.name, prefix };
  if (!isNew && isEarmarked(state, piece)) return closeForHandover(turn, piece);
  if (existing?.phase === 'borrowed') return reopenAfterHandover(turn, piece);
  const wasAbsent = existing === undefined || existing.isPublishing === true;
  blocks.set(key, {
    pool: pool.name,
    prefix,
    phase: 'opening',
    openedAtMs: env.nowMs,
    isAwaited: state.wanted.has(pool.name),
    usable: usableCount(bookPool(pool), prefixOf(prefix), unusablePrefixes(state, pool.name)),
    used: existing?.used ?? 0,
    hasLongTimeout: wasAbsent,
    isCounted: isNew || existing !== undefined,
    emptySinceMs: existing === undefined ? env.nowMs : existing.emptySinceMs,
  });
  // Send no second request to publish the block. The pending request may be answered with `withdrawn`, and this node
  // would then release a block that the second request reopens.
  if (existing?.phase === 'found' && existing.isPublishing === true) return;
  if (mayReopen && !wasAbsent && mustStayOpen(state, piece))
    sendBlockEffect(turn, { type: 'reopenBlock', ...piece });
  else sendBlockEffect(turn, { type: 'publishBlock', ...piece, isNew });
}

/**
 * Opens every committed block after a start. It closes disputed blocks again at once, because the check for disputes
 * otherwise waits for a new record.
 */
export function openAllBlocks(turn: Turn, _: ProofOfPersist): void {
  const { state } = turn;
  for (const pool of state.pools.values()) {
    const undoubted = keepsRanges(state, pool) ? undoubtedBlocks(turn) : undefined;
    for (const { prefix } of ofUse(estateOf(state).holdings, pool.name, 'committed')) {
      const mayReopen = undoubted?.has(blockKey(pool.name, prefix)) === true;
      beginOpeningBlock(turn, pool, prefix, { isNew: false, mayReopen });
    }
  }
  checkDisputes(turn);
}

/**
 * Opens committed blocks that this start does not remember committing. Example: a write got no quorum in time and
 * seemed lost, but a guardian later built on it, which decided it after all.
 */
export function openMissingBlocks(turn: Turn, durable: ProofOfPersist): void {
  const { state } = turn;
  if (!state.booted || state.quarantined) return;
  // A leaving node opens blocks only if it has had durable addresses. It may have inherited a block with such
  // addresses, which it can pass on only after opening and withdrawing the block.
  if (state.isLeaving && estateOf(state).durableSerial === undefined) return;
  for (const pool of state.pools.values()) {
    for (const { prefix } of ofUse(estateOf(state).holdings, pool.name, 'committed')) {
      const { phase = 'borrowed' } = state.blocks.get(blockKey(pool.name, prefix)) ?? {};
      if (phase === 'borrowed') openBlock(turn, durable, pool, prefix, false);
    }
  }
}

/** Marks blocks that have not opened in time as `late`, so that they no longer count as free space. */
export function markLateBlocks(turn: Turn): void {
  const { state, env } = turn;
  for (const block of sliceOf(state, 'blocks').blocks.values()) {
    const isLate = env.nowMs >= openDeadlineMs(block);
    if (block.phase === 'opening' && isLate) block.phase = 'late';
  }
}
