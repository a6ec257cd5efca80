/** Gets the ranges that a host's configuration names, and then gives up its other ranges of those pools. */

import { closeBlock, isUnnamedRange, missingRanges } from '../blocks/index.ts';
import { isBeingRemoved } from '../members/index.ts';
import { blockKey, isOfflineBlock, isOutsideZone, type Turn } from '../state/index.ts';
import { hasUsableAddress } from '../supply/index.ts';
import { onAddressRequested } from './requests.ts';

/** The least time between two requests for one range. Milliseconds. */
const repeatIntervalMs = 1_000;

/**
 * Requests each missing range as if a container had asked for its first address. The expiry of that request wakes the
 * node, which then repeats it.
 */
export function ensureNamedRanges(turn: Turn): void {
  const { state } = turn;
  if (!state.namedRanges?.length || !state.booted || state.isLeaving) return;
  for (const pool of state.pools.values()) {
    const missing = missingRanges(state, pool);
    if (missing.length === 0) closeUnnamedRanges(turn, pool.name);
    if (isBeingRemoved(state) || isOutsideZone(state, pool.name)) continue;
    for (const prefix of missing.filter((each) => hasUsableAddress(pool, each, []))) {
      const { atMs = Number.NEGATIVE_INFINITY } =
        state.requests.get(blockKey(pool.name, prefix)) ?? {};
      if (turn.env.nowMs - atMs >= repeatIntervalMs) onAddressRequested(turn, pool.name, prefix);
    }
  }
}

function closeUnnamedRanges(turn: Turn, name: string): void {
  const { state } = turn;
  if (state.quarantined) return;
  for (const block of state.blocks.values()) {
    const { pool, prefix, usable, used, isCounted } = block;
    if (pool !== name || usable === 0 || used > 0 || !isCounted) continue;
    if (isUnnamedRange(state, block) && !isOfflineBlock(state, pool, prefix))
      closeBlock(turn, 'spare', pool, prefix);
  }
}
