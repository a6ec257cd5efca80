/**
 * Closes blocks in the run directory that this node does not own: those that others reclaimed, or that an earlier start
 * or another member on this machine left there.
 *
 * Guarantee: as soon as the decided estate is known, every block that is not in it closes. Until then, plugins keep
 * allocating from a run directory that survived the restart.
 */

import { alarm } from '../../diagnostics/index.ts';
import type { Estate } from '../../estate/index.ts';
import type { BlockUsage } from '../contract/index.ts';
import {
  blockKey,
  clearAlarm,
  estateOf,
  type NodeState,
  raiseAlarm,
  sliceOf,
  type Turn,
} from '../state/index.ts';
import { closeBlock } from './close.ts';
import { quarantine } from './quarantine.ts';

/** Records the blocks that were in the run directory when the agent started. */
export function recordFoundBlocks({ state, env }: Turn, found: readonly BlockUsage[]): void {
  for (const { pool, prefix, used, isBorrowed } of found) {
    sliceOf(state, 'blocks').blocks.set(blockKey(pool, prefix), {
      pool,
      prefix,
      phase: isBorrowed ? 'borrowed' : 'found',
      openedAtMs: env.nowMs,
      isAwaited: true,
      usable: 0,
      used,
      isCounted: true,
      emptySinceMs: used > 0 ? undefined : env.nowMs,
    });
  }
}

/** The `blockKey` of each committed block. */
export function committedKeys({ holdings }: Estate): ReadonlySet<string> {
  const committed = holdings.filter(({ use }) => use === 'committed');
  return new Set(committed.map(({ pool, prefix }) => blockKey(pool, prefix)));
}

/** Closes every block that the decided estate does not have. */
export function closeUnownedBlocks(turn: Turn, estate: Estate): void {
  if (estate.sealed) return onOwnSeal(turn);
  const ownedKeys = committedKeys(estate);
  for (const [key, { pool, prefix }] of turn.state.blocks) {
    if (!ownedKeys.has(key)) closeBlock(turn, 'foreign', pool, prefix);
  }
  updateOrphanAlarm(turn);
}

/**
 * Keeps the alarm `strays` raised while containers use blocks that this node does not own. Called when usage may have
 * changed.
 */
export function updateOrphanAlarm(turn: Turn): void {
  const { blocks, handovers } = turn.state;
  if (
    ![...blocks].some(
      ([key, { phase, used }]) =>
        phase === 'lost' && used > 0 && !handovers?.incomingBlocks.has(key),
    )
  )
    return clearAlarm(turn, 'strays', '');
  raiseAlarm(turn, '', { ...alarm('strays', 'blocks-not-owned', {}), countsLive: true });
}

/**
 * Reacts to the seal of this node's register. Unless the node left and has no blocks, it was forgotten and quarantines
 * itself.
 */
function onOwnSeal(turn: Turn): void {
  if (turn.state.isLeaving && !hasBlocks(turn.state)) return;
  quarantine(turn, '', alarm('forgotten', 'forgotten', {}));
}

/**
 * Closes blocks at startup, before any guardian has answered. A stored seal needs no confirmation, because it is
 * permanent.
 */
export function closeUnownedAtStart(turn: Turn): void {
  const { state } = turn;
  const estate = estateOf(state);
  if (state.register.isRead || estate.sealed) closeUnownedBlocks(turn, estate);
  else closeAllIfSealed(turn);
}

/**
 * Closes all blocks if the replicated set proves that this node's register is sealed. No guardian needs to confirm that
 * proof.
 */
export function closeAllIfSealed(turn: Turn): void {
  const { state, env } = turn;
  const { registers } = env.replica;
  if (!registers.isGone(state.member) || registers.isOverridden(state.member)) return;
  onOwnSeal(turn);
}

/** True while any block is in the run directory, this node's or not. */
export function hasBlocks({ blocks }: NodeState): boolean {
  return [...blocks.values()].some(({ phase }) => phase !== 'withdrawn');
}
