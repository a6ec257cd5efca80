/** Gets the ranges that a host's configuration names, and then gives up its other ranges of those pools. */
import { closeBlock, isUnnamedRange, missingRanges } from '../blocks/index.ts';
import { isBeingRemoved } from '../members/index.ts';
import { isOfflineBlock, isOutsideZone, type Turn } from '../state/index.ts';
import { onAddressRequested } from './requests.ts';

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
    for (const prefix of missing) onAddressRequested(turn, pool.name, prefix);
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
