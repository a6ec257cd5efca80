/**
 * Lets plugins allocate from offline blocks during a start that cannot confirm what it owns.
 *
 * Guarantee: plugins may use only the offline blocks that are recorded on disk, and only while no quorum confirms it.
 * They must stop once half the hold-down has passed since the last confirmation, by the wall clock. A start without a
 * confirmation never extends that time. Pinned blocks are exempt from the time limit, and need no clock.
 * A node that has pins opens no other block, so it may boot even after it was forgotten.
 */
import { isStaticBlock, openOfflineBlockEarly, usableEstate } from '../blocks/index.ts';
import type { Env, Piece } from '../contract/index.ts';
import {
  awaitsConfirmation,
  guardiansOf,
  hasRecentCloneReport,
  isIsolated,
  isUnconfirmedCopy,
  lacksVoucher,
  storesRegisterAlone,
} from '../register/index.ts';
import {
  blockKey,
  blocksAmong,
  estateOf,
  isOutsideZone,
  isSetOutdated,
  listsBlock,
  type NodeState,
  sliceOf,
  type Turn,
} from '../state/index.ts';
import { openInEstate } from './offlineRecord.ts';

/**
 * A start tries to reach its guardians for this long before it uses offline blocks. A forgotten node or a clone that
 * can reach them therefore allocates nothing. Milliseconds.
 */
const offlineDelayMs = 5_000;
/** The same wait if they are connected but do not vote. It gives a sync the time to reveal a removal. Milliseconds. */
const connectedOfflineDelayMs = 15_000;

/** The end of offline allocation by the wall clock, or why there is none. */
export type OfflineValidity =
  | { readonly state: 'valid' | 'expired'; readonly untilMs: number }
  /** The wall clock went back, so the node cannot tell how long ago its guardians last confirmed what it owns. */
  | { readonly state: 'clock-behind'; readonly seenAtMs: number }
  | { readonly state: 'unconfirmed' };

/** Returns until when the stored record of offline blocks allows allocation, or why it allows none. */
export function offlineValidity(
  state: NodeState,
  env: Pick<Env, 'wallMs' | 'nowMs'>,
): OfflineValidity {
  if (isUnconfirmedCopy(state)) return { state: 'unconfirmed' };
  const { wallMs, nowMs } = env;
  const { confirmedAtMs, seenAtMs = 0, start } = state.offline?.stored ?? {};
  const { bootNonce } = estateOf(state);
  // The record of offline blocks is stale if another start has written the register since. That start, for example of
  // an older release, may have released the blocks without updating the record.
  const isCurrent = bootNonce === start || bootNonce === state.bootNonce;
  const isOwnershipInDoubt =
    state.isInDoubt || state.register.doubt !== undefined || isIsolated(state);
  if (confirmedAtMs === undefined || wallMs === undefined || !isCurrent || isOwnershipInDoubt)
    return { state: 'unconfirmed' };
  // Judge the wall clock by the startup time that it implies. A clock that was unset at boot must be corrected, and
  // must not gain trust just by running long enough.
  const startMs = wallMs - (nowMs - state.startedAtMs);
  const isClockUnset = !state.booted && startMs < (state.offline?.earliestStartMs ?? startMs);
  if (wallMs < seenAtMs || isClockUnset) return { state: 'clock-behind', seenAtMs };
  const untilMs = confirmedAtMs + state.tuning.forgetRestMs / 2;
  return { state: wallMs < untilMs ? 'valid' : 'expired', untilMs };
}

/** Returns the stored offline blocks that this node may still use, as far as it knows. */
function usableOfflineBlocks(state: NodeState, env: Pick<Env, 'replica'>): readonly Piece[] {
  const { stored, chosen, count = 0 } = state.offline ?? {};
  if (stored === undefined || count === 0 || state.isLeaving) return [];
  const blocks = openInEstate(usableEstate({ state, env }, 'own'), stored.blocks);
  return chosen ? blocksAmong(blocks, chosen) : blocks;
}

/** Returns the usable offline blocks that this node's zone and its configured number allow it to open. */
export function offlineBlocksOf(state: NodeState, env: Pick<Env, 'replica'>): readonly Piece[] {
  const { chosen, count = 0 } = state.offline ?? {};
  const blocks = usableOfflineBlocks(state, env);
  if (chosen) return blocks;
  const servedPools = [...state.pools.keys()].filter((name) => !isOutsideZone(state, name));
  return servedPools.flatMap((name) => {
    const poolBlocks = blocks.filter(({ pool }) => pool === name);
    const nonStaticBlocks = poolBlocks
      .filter((block) => !isStaticBlock(state, block))
      .slice(0, count);
    return [...nonStaticBlocks, ...poolBlocks.filter((block) => isStaticBlock(state, block))];
  });
}

/**
 * Returns the offline blocks that this node may use at any time. A copied state directory has none until its peers have
 * confirmed it, because its original may use them.
 */
export function pinnedBlocksOf(state: NodeState, env: Pick<Env, 'replica'>): readonly Piece[] {
  const { pins, stored } = state.offline ?? {};
  const { pinned } = stored ?? {};
  if (!pins || pinned === undefined) return [];
  // A peer that waits only for a voucher has heard from the members that it knows, and its program keeps its ranges.
  const awaitsPeers = isUnconfirmedCopy(state) && !(state.booted && lacksVoucher(state));
  if (state.isInDoubt || isIsolated(state) || awaitsPeers) return [];
  return blocksAmong(offlineBlocksOf(state, env), pinned);
}

/** Opens the offline blocks, and decides until when plugins may use them. */
export function updateOfflineUse(turn: Turn): void {
  const { state, env } = turn;
  const { offline } = sliceOf(state, 'supply');
  if (offline === undefined) return;
  if (state.booted || (!lacksPeersToConfirm(state) && doPeersDoubtStart(turn)))
    offline.cutOffSinceMs = undefined;
  else offline.cutOffSinceMs ??= env.nowMs;
  if (state.booted) {
    offline.untilMs = undefined;
    if (offline.hasOpenedPins) offline.hasOpenedPins = false;
    return;
  }
  const validity = offlineValidity(state, env);
  const waitMs = lacksPeersToConfirm(state) ? offlineDelayMs : connectedOfflineDelayMs;
  const hasWaited = env.nowMs - (offline.cutOffSinceMs ?? env.nowMs) >= waitMs;
  if (hasWaited && validity.state === 'valid' && openOfflineBlocks(turn))
    offline.untilMs = validity.untilMs;
  else if (offline.untilMs !== undefined) offline.untilMs = 0;
  if (offline.pins && (hasWaited || offline.hasOpenedPins))
    offline.hasOpenedPins = openPinnedBlocks(turn);
}

/** Opens the pinned blocks, and returns true if any is open. That changes no time limit of other blocks. */
function openPinnedBlocks(turn: Turn): boolean {
  const { state, env } = turn;
  const blocks = pinnedBlocksOf(state, env);
  if (!state.quarantined) for (const block of blocks) openOfflineBlockEarly(turn, block);
  return blocks.some(
    ({ pool, prefix }) => state.blocks.get(blockKey(pool, prefix))?.phase === 'found',
  );
}

/**
 * True if the connected peers give a reason to doubt this start: they report another start, or know more than its disk.
 * A missing `hello` is one too, because only the first of two agents with one key receives it.
 */
function doPeersDoubtStart(turn: Turn): boolean {
  const { state } = turn;
  if (state.clones.hasReceivedHello !== true || hasRecentCloneReport(turn)) return true;
  return state.register.doubtedBy.size > 0 || awaitsConfirmation(state) || isSetOutdated(state);
}

/** True while too few members are connected to confirm this start. */
export function lacksPeersToConfirm(state: NodeState): boolean {
  if (storesRegisterAlone(state))
    return state.needsConfirmation && ![...state.peers.values()].some((peer) => peer.connected);
  const { reachable, quorum } = guardiansOf(state);
  return reachable < quorum;
}

/**
 * Opens the offline blocks, or only the pinned ones if there are any, and returns true if any is open.
 * Returns false at once if an earlier start left other
 * blocks in the run directory. Opening offline blocks sets the time until which plugins may allocate, and that time
 * would wrongly apply to the other blocks too.
 */
function openOfflineBlocks(turn: Turn): boolean {
  const { state, env } = turn;
  const { pinned } = state.offline?.stored ?? {};
  const isAllowed = (block: Piece): boolean => pinned === undefined || listsBlock(pinned, block);
  const blocks = offlineBlocksOf(state, env).filter(isAllowed);
  // A change of a pool can leave more blocks open than the configured number. The same time applies to all of them.
  const usable = usableOfflineBlocks(state, env).filter(isAllowed);
  const keys = new Set(usable.map(({ pool, prefix }) => blockKey(pool, prefix)));
  const foundBlockKeys = (): readonly string[] =>
    [...state.blocks].flatMap(([key, { phase }]) => (phase === 'found' ? [key] : []));
  if (!foundBlockKeys().every((key) => keys.has(key))) return false;
  if (!state.quarantined) for (const block of blocks) openOfflineBlockEarly(turn, block);
  return foundBlockKeys().length > 0;
}

/** True while plugins allocate from offline blocks without a confirmation. */
export function isServingOffline({ offline }: NodeState): boolean {
  return (offline?.untilMs ?? 0) > 0 || offline?.hasOpenedPins === true;
}
