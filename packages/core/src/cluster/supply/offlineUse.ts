/**
 * Allocation from offline blocks by a start that cannot confirm what it owns.
 *
 * Guarantee: plugins may use only marked blocks in this way, only while no quorum is reachable, and only until half the hold-down has
 * passed since the last confirmation, by the wall clock. A start without a confirmation never extends that time.
 */
import { estateFor, openUnconfirmed } from '../blocks/index.ts';
import type { Env, Piece } from '../contract/index.ts';
import { guardiansOf, isIsolated, isKeptAlone } from '../register/index.ts';
import {
  blockKey,
  estateOf,
  isOutsideZone,
  type NodeState,
  sliceOf,
  type Turn,
} from '../state/index.ts';
import { isOpenIn } from './offlineMarks.ts';

/** A start first tries its guardians for this long: a forgotten node or a clone that can reach them allocates nothing. Milliseconds. */
const patienceMs = 5_000;

/** The end of offline allocation by the wall clock, or why there is none. */
export type OfflineTerm =
  | { readonly state: 'valid' | 'expired'; readonly untilMs: number }
  /** The clock shows an earlier time than it did before, so the age of the confirmation is unknown. */
  | { readonly state: 'clock-behind'; readonly seenAtMs: number }
  | { readonly state: 'unconfirmed' };

/** What the stored marks allow at this time. */
export function offlineTerm(state: NodeState, env: Pick<Env, 'wallMs' | 'nowMs'>): OfflineTerm {
  const { wallMs, nowMs } = env;
  const { confirmedAtMs, seenAtMs = 0, start } = state.offline?.stored ?? {};
  const { bootNonce } = estateOf(state);
  // A start that did not keep these marks, such as one of an older version, may have released the blocks.
  const isCurrent = bootNonce === start || bootNonce === state.bootNonce;
  const isDoubted = state.isInDoubt || state.register.doubt !== undefined || isIsolated(state);
  if (confirmedAtMs === undefined || wallMs === undefined || !isCurrent || isDoubted)
    return { state: 'unconfirmed' };
  // A clock that was unset must be corrected. It is not right just because it has run long enough.
  const startMs = wallMs - (nowMs - state.startedAtMs);
  const isUnset = !state.booted && startMs < (state.offline?.earliestStartMs ?? startMs);
  if (wallMs < seenAtMs || isUnset) return { state: 'clock-behind', seenAtMs };
  const untilMs = confirmedAtMs + state.tuning.forgetRestMs / 2;
  return { state: wallMs < untilMs ? 'valid' : 'expired', untilMs };
}

/** The stored marks that this node may use, as far as it knows. */
export function offlineBlocksOf(state: NodeState, env: Pick<Env, 'replica'>): readonly Piece[] {
  const { stored, count = 0 } = state.offline ?? {};
  if (stored === undefined || state.isLeaving) return [];
  const owned = estateFor({ state, env }, 'own');
  const blocks = stored.blocks.filter((block) => isOpenIn(owned, block));
  const served = [...state.pools.keys()].filter((name) => !isOutsideZone(state, name));
  return served.flatMap((name) => blocks.filter(({ pool }) => pool === name).slice(0, count));
}

/** Opens the offline blocks, and decides until when plugins may use them. */
export function offlineUseDue(turn: Turn): void {
  const { state, env } = turn;
  const { offline } = sliceOf(state, 'supply');
  if (offline === undefined) return;
  if (state.booted || !isCutOff(state)) offline.cutOffSinceMs = undefined;
  else offline.cutOffSinceMs ??= env.nowMs;
  if (state.booted) {
    offline.untilMs = undefined;
    return;
  }
  const term = offlineTerm(state, env);
  const hasWaited = env.nowMs - (offline.cutOffSinceMs ?? env.nowMs) >= patienceMs;
  if (hasWaited && term.state === 'valid' && openMarked(turn)) offline.untilMs = term.untilMs;
  else if (offline.untilMs !== undefined) offline.untilMs = 0;
}

/** True while no member can confirm this start. */
function isCutOff(state: NodeState): boolean {
  if (isKeptAlone(state))
    return state.needsConfirmation && ![...state.peers.values()].some((peer) => peer.connected);
  const { reachable, quorum } = guardiansOf(state);
  return reachable < quorum;
}

/**
 * True if offline blocks are open, and no others. The time limit applies to the whole run directory, so blocks that an earlier
 * start of this boot left there keep that start's limit.
 */
function openMarked(turn: Turn): boolean {
  const { state, env } = turn;
  const blocks = offlineBlocksOf(state, env);
  const keys = new Set(blocks.map(({ pool, prefix }) => blockKey(pool, prefix)));
  const found = (): readonly string[] =>
    [...state.blocks].flatMap(([key, { phase }]) => (phase === 'found' ? [key] : []));
  if (!found().every((key) => keys.has(key))) return false;
  if (!state.quarantined) for (const block of blocks) openUnconfirmed(turn, block);
  return found().length > 0;
}

/** True while plugins allocate from offline blocks without a confirmation. */
export function isServingOffline({ offline }: NodeState): boolean {
  return (offline?.untilMs ?? 0) > 0;
}
