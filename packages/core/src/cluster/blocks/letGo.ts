/**
 * What lies in the run directory and is not this node's: blocks that others took over, or that an earlier life of this
 * node left there, or another member on this machine.
 *
 * Guarantee: as soon as the decided estate is known, every block that is not in it closes. Until then a run directory
 * that survived goes on serving.
 */

import { alarm } from '../../diagnostics/index.ts';
import type { Estate } from '../../estate/index.ts';
import type { BlockUsage } from '../contract/index.ts';
import {
  blockKey,
  estateOf,
  lower,
  type NodeState,
  raise,
  sliceOf,
  type Turn,
} from '../state/index.ts';
import { quarantine } from './quarantine.ts';
import { shut } from './shut.ts';

/** Notes what lay in the run directory when the agent started. */
export function noteFound({ state, env }: Turn, found: readonly BlockUsage[]): void {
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
export function letGo(turn: Turn, estate: Estate): void {
  if (estate.sealed) return letGoOfAll(turn);
  const mine = committedKeys(estate);
  for (const [key, { pool, prefix }] of turn.state.blocks) {
    if (!mine.has(key)) shut(turn, 'foreign', pool, prefix);
  }
  watchStrays(turn);
}

/**
 * An alarm stands as long as containers live in blocks that are not this node's. Called when their use may have
 * changed.
 */
export function watchStrays(turn: Turn): void {
  const { blocks, handovers } = turn.state;
  if (
    ![...blocks].some(
      ([key, { phase, used }]) => phase === 'lost' && used > 0 && !handovers?.loans.has(key),
    )
  )
    return lower(turn, 'strays', '');
  raise(turn, '', { ...alarm('strays', 'blocks-not-owned', {}), countsLive: true });
}

/**
 * This node's register is sealed. Either it left, and nothing of it is in the run directory any more, or others have
 * everything.
 */
function letGoOfAll(turn: Turn): void {
  if (turn.state.isLeaving && !hasBlocks(turn.state)) return;
  quarantine(turn, '', alarm('forgotten', 'forgotten', {}));
}

/** At a start, before anybody was asked: what the disk and the set say of a seal is true for ever. */
export function letGoAtStart(turn: Turn): void {
  const { state } = turn;
  const estate = estateOf(state);
  if (state.register.isRead || estate.sealed) letGo(turn, estate);
  else learnSeal(turn);
}

/** The set proves that this node's register is sealed. That is certain, though no guardian may be in reach. */
export function learnSeal(turn: Turn): void {
  const { state, env } = turn;
  const { registers } = env.replica;
  if (!registers.isGone(state.member) || registers.isOverridden(state.member)) return;
  letGoOfAll(turn);
}

/** True while any block is in the run directory, this node's or not. */
export function hasBlocks({ blocks }: NodeState): boolean {
  return [...blocks.values()].some(({ phase }) => phase !== 'withdrawn');
}
