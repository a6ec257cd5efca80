/** Gets the ranges that a host's configuration names, and then gives up its other ranges of those pools. */

import type { Cidr } from '../../address/types.ts';
import { closeBlock, isUnnamedRange, missingRanges } from '../blocks/index.ts';
import {
  blockKey,
  isBeingRemoved,
  isOfflineBlock,
  isOutsideZone,
  sliceOf,
  type Turn,
} from '../state/index.ts';
import { hasUsableAddress } from '../supply/index.ts';
import { onAddressRequested } from './requests.ts';

/** The bounds of the pause between two requests for one range, which grows while it is refused. Milliseconds. */
const minPauseMs = 1_000;
const maxPauseMs = 30_000;

/** Requests each missing range as if a container had asked for its first address. */
export function ensureNamedRanges(turn: Turn): void {
  const { state } = turn;
  if (!state.namedRanges?.length || !state.booted || state.isLeaving) return;
  for (const pool of state.pools.values()) {
    const missing = missingRanges(state, pool);
    if (missing.length === 0) closeUnnamedRanges(turn, pool.name);
    if (isBeingRemoved(state) || isOutsideZone(state, pool.name)) continue;
    for (const prefix of missing)
      if (hasUsableAddress(pool, prefix, [])) requestIfDue(turn, pool.name, prefix);
  }
}

function requestIfDue(turn: Turn, pool: string, prefix: Cidr): void {
  const { state, env } = turn;
  const { requests } = sliceOf(state, 'requests');
  const key = blockKey(pool, prefix);
  const { repeatAtMs = 0, owner } = requests.get(key) ?? {};
  if (env.nowMs < repeatAtMs && owner === env.replica.view.lookup(pool, prefix)?.owner) return;
  onAddressRequested(turn, pool, prefix);
  const request = requests.get(key);
  if (request === undefined) return;
  const pauseMs = Math.min(maxPauseMs, minPauseMs + (env.nowMs - request.sinceMs) / 4);
  request.repeatAtMs = env.nowMs + pauseMs;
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
