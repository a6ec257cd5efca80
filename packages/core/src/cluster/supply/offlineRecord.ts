/**
 * Which blocks are offline blocks, and the record of them on disk.
 *
 * Guarantee: a block is recorded only while it is open, and leaves the register's open blocks only after its entry is
 * durably gone. So every recorded block is still this node's after any crash, unless an operator moved it. An entry is
 * dropped only as a result of what an operator, a program (chosen.ts) or a Byzantine member did, or so that a fixed address can move
 * (blocks/movable.ts), because a reverted disk brings dropped entries back.
 */

import { alarm } from '../../diagnostics/index.ts';
import type { Estate } from '../../estate/index.ts';
import type { Pool } from '../../pool/types.ts';
import {
  hasDurableAddress,
  isHeld,
  isStaticBlock,
  isUnnamedRange,
  reopenWithdrawnBlock,
  retainedOfflineBlocks,
  usableEstate,
} from '../blocks/index.ts';
import type { Input, OfflineMarks, Piece } from '../contract/index.ts';
import { grantEarmarkedBlock } from '../exchange/index.ts';
import { isDraining } from '../members/index.ts';
import { isQuarantinedForMachineId } from '../register/index.ts';
import {
  blockKey,
  blocksAmong,
  blocksWithout,
  clearAlarm,
  estateOf,
  isOfflineBlock,
  isOutsideZone,
  listsBlock,
  mayOpenBlocks,
  type NodeState,
  type OfflineState,
  raiseAlarm,
  sliceOf,
  type Turn,
} from '../state/index.ts';
import { queueIntent } from '../writes/index.ts';
import { wantedOfflineBlockCount } from './offlineCount.ts';
import { pinnableBlocks } from './pinning.ts';

/** The most static offline blocks of one pool. It leaves room for other blocks in a pin statement. */
const maxStaticBlocks = 32;

/**
 * How often the timestamps in the stored record of offline blocks are renewed: every 5 minutes, or 20 times per
 * hold-down. Milliseconds.
 */
function renewIntervalMs({ tuning }: NodeState): number {
  return Math.min(300_000, Math.max(1_000, tuning.forgetRestMs / 20));
}

/**
 * Loads the configured number of offline blocks and their stored record. Without either, a node has no offline state.
 */
export function initOfflineState(
  { state, env }: Turn,
  input: Extract<Input, { type: 'start' }>,
): void {
  const { offlineBlocks: count = 0, offlineMarks: stored } = input;
  if (count === 0 && (stored?.blocks.length ?? 0) === 0) return;
  // Allow some slack, because after a reboot the hardware clock may lag behind the previous boot's system clock.
  const earliestMs = (stored?.seenAtMs ?? 0) - renewIntervalMs(state);
  const clockFields = (env.wallMs ?? 0) < earliestMs ? { earliestStartMs: earliestMs } : {};
  const isFittedField = input.fitsOfflineBlocks ? { isFitted: true } : {};
  const chosenBlocksField = input.chosenBlocks && {
    chosen: input.chosenBlocks,
    awaitsChoice: true,
  };
  const options = {
    ...isFittedField,
    ...chosenBlocksField,
    ...(input.pinsBlocks && { pins: true }),
  };
  sliceOf(state, 'supply').offline = {
    count,
    stored,
    withdrawn: new Map(),
    ...clockFields,
    ...options,
  };
}

/** Stores the record of offline blocks if it changed. Reopens or releases those that have left the run directory. */
export function updateOfflineRecord(turn: Turn): void {
  const { state, env } = turn;
  const { offline } = sliceOf(state, 'supply');
  if (offline === undefined) return;
  const next = nextOfflineRecord(turn, offline);
  reopenOrReleaseWithdrawn(turn, offline, next?.blocks ?? []);
  if (offline.writing !== undefined || env.nowMs < (offline.retryAtMs ?? 0)) return;
  offline.retryAtMs = undefined;
  if (next === undefined || !mustStoreOfflineRecord(state, offline.stored, next))
    return clearAlarm(turn, 'storage', 'offline');
  offline.writing = next;
  turn.effects.push({ type: 'persistOffline', marks: next });
}

/** Handles the success or failure of storing the record of offline blocks. */
export function onOfflineRecordStored(turn: Turn, failure: string | undefined): void {
  const { state, env } = turn;
  const { offline } = sliceOf(state, 'supply');
  if (offline?.writing === undefined) return;
  if (failure === undefined) offline.stored = offline.writing;
  else {
    offline.retryAtMs = env.nowMs + state.tuning.persistRetryMs;
    raiseAlarm(turn, 'offline', alarm('storage', 'write-failed', { detail: failure }));
  }
  offline.writing = undefined;
}

/** Returns a withdrawn block to the reserve, once it is no longer recorded as an offline block. */
export function returnBlockToReserve(turn: Turn, block: Piece): void {
  // Reopen a block with durable addresses instead. That restores their claims, which the run directory has lost.
  // A leaving node keeps it withdrawn, to pass it on.
  if (hasDurableAddress(turn.state, block))
    return turn.state.isLeaving ? undefined : reopenWithdrawnBlock(turn, block);
  const { pool, prefix } = block;
  if (isOfflineBlock(turn.state, pool, prefix))
    sliceOf(turn.state, 'supply').offline?.withdrawn.set(blockKey(pool, prefix), block);
  else queueIntent(turn, { kind: 'change', change: { kind: 'release', pool, block: prefix } });
}

/**
 * Reopens or releases the offline blocks that have left the run directory. A block leaves after an operator has
 * accepted its loss in a wipe, if an earlier start had closed it, or to move. A reopened block is empty.
 */
function reopenOrReleaseWithdrawn(
  turn: Turn,
  { withdrawn }: OfflineState,
  retained: readonly Piece[],
): void {
  const { state } = turn;
  if (withdrawn.size === 0 || !mayOpenBlocks(state) || state.quarantined) return;
  for (const [key, block] of [...withdrawn]) {
    withdrawn.delete(key);
    if (state.blocks.get(key)?.phase !== 'withdrawn') continue;
    // A leaving node does not reopen the block, because it would withdraw it again at once. While such a node is cut
    // off, `retained` still lists its offline blocks.
    if (!state.isLeaving && retained.some((each) => isSameBlock(each, block)))
      reopenWithdrawnBlock(turn, block);
    else returnBlockToReserve(turn, block);
    if (!isOfflineBlock(state, block.pool, block.prefix)) grantEarmarkedBlock(turn, block, true);
  }
}

/** The record of offline blocks that the disk should have now. */
function nextOfflineRecord(turn: Turn, { stored }: OfflineState): OfflineMarks | undefined {
  const { state, env } = turn;
  const { wallMs = 0 } = env;
  // An unconfirmed state directory opens no offline block, so a changed machine id need not void the record.
  if (
    (state.isInDoubt && !isQuarantinedForMachineId(state)) ||
    state.register.doubt !== undefined
  ) {
    if (stored === undefined) return undefined;
    // Keep the pins after a suspension, because they hold even if this node was forgotten meanwhile.
    const { blocks, start, seenAtMs, pinned } = stored;
    return { blocks, start, seenAtMs, ...(pinned && !state.isInDoubt && { pinned }) };
  }
  if (!state.booted) return stored && { ...stored, seenAtMs: Math.max(stored.seenAtMs, wallMs) };
  const blocks = state.isLeaving ? [] : chooseOfflineBlocks(turn);
  const confirmedAtField = env.wallMs === undefined ? {} : { confirmedAtMs: wallMs };
  const pinned = pinnableBlocks(turn, blocks);
  const pinnedField = pinned.length === 0 ? {} : { pinned };
  return { blocks, start: state.bootNonce, seenAtMs: wallMs, ...confirmedAtField, ...pinnedField };
}

function mustStoreOfflineRecord(
  state: NodeState,
  stored: OfflineMarks | undefined,
  next: OfflineMarks,
): boolean {
  const before = stored?.blocks ?? [];
  if (before.length !== next.blocks.length) return true;
  if (stored === undefined || before.length === 0) return false;
  const isReplaced = next.blocks !== before;
  if (isReplaced && !next.blocks.every((block, index) => isSameBlock(block, before[index])))
    return true;
  if (stored.start !== next.start || stored.pinned?.length !== next.pinned?.length) return true;
  if ((stored.confirmedAtMs === undefined) !== (next.confirmedAtMs === undefined)) return true;
  return (
    next.seenAtMs < stored.seenAtMs || next.seenAtMs - stored.seenAtMs >= renewIntervalMs(state)
  );
}

/** Chooses the offline blocks of each pool: the current ones that still qualify, then other open blocks, those with containers first. */
function chooseOfflineBlocks(turn: Turn): readonly Piece[] {
  const { state } = turn;
  const estate = estateOf(state);
  const owned = usableEstate(turn, 'own', { ...estate, holdings: openHoldings(estate.holdings) });
  if (state.offline?.chosen) return markableBlocks(turn, openInEstate(owned, state.offline.chosen));
  const recorded = retainedOfflineBlocks(state);
  const retained = recorded.filter(
    (block) =>
      isOpenInEstate(owned, block) &&
      !isYieldedOrUnusable(turn, block) &&
      !isAbandonedRange(state, block),
  );
  const nonStaticBlocks = [...state.pools.keys()].flatMap((name) => {
    if (isOutsideZone(state, name)) return [];
    const count = wantedOfflineBlockCount(state, name);
    const poolBlocks = retained.filter(
      (block) => block.pool === name && !isStaticBlock(state, block),
    );
    if (poolBlocks.length >= count || isDraining(state)) return poolBlocks.slice(0, count);
    const otherOpenBlocks = [...state.blocks.values()]
      .filter(({ pool, phase, usable }) => pool === name && phase === 'open' && usable > 0)
      .filter((block) => !isUnnamedRange(state, block))
      .filter(
        (block) =>
          isOpenInEstate(owned, block) && !poolBlocks.some((each) => isSameBlock(each, block)),
      )
      .sort(
        (a, b) => Math.sign(b.used) - Math.sign(a.used) || (b.previous ?? 0) - (a.previous ?? 0),
      )
      .map(({ pool, prefix }) => ({ pool, prefix }));
    return [...poolBlocks, ...otherOpenBlocks].slice(0, count);
  });
  const chosen = [...nonStaticBlocks, ...chooseStaticOfflineBlocks(turn, recorded)];
  if (!isDraining(state)) return chosen;
  // A draining node keeps only the offline blocks that containers still use.
  return chosen.filter(({ pool, prefix }) => state.blocks.get(blockKey(pool, prefix))?.used !== 0);
}

/** True for a range that the host's configuration no longer names, once no container or bridge uses it. */
function isAbandonedRange(state: NodeState, block: Piece): boolean {
  const { pool, prefix } = block;
  const isUnused =
    state.blocks.get(blockKey(pool, prefix))?.used === 0 && !isHeld(state, pool, prefix);
  return isUnused && isUnnamedRange(state, block);
}

/** Those of the program's open blocks that may be offline blocks. Only a dispute resolution can end one that is stored. */
function markableBlocks(turn: Turn, blocks: readonly Piece[]): readonly Piece[] {
  const { state, env } = turn;
  const mayYield = env.replica.rulings.waiting.length > 0;
  const doubtful = mayYield ? blocks : blocksWithout(blocks, state.offline?.stored?.blocks);
  const isMarkable = (block: Piece): boolean => mayBeOfflineBlock(turn, block);
  return doubtful.every(isMarkable) ? blocks : blocks.filter(isMarkable);
}

/** True if a block that the program has chosen may become an offline block, or stay one. */
function mayBeOfflineBlock(turn: Turn, block: Piece): boolean {
  const { state } = turn;
  if (isOfflineBlock(state, block.pool, block.prefix)) return !isYielded(turn, block);
  return state.blocks.get(blockKey(block.pool, block.prefix))?.phase === 'open';
}

/** Chooses the static offline blocks: the current ones, then the others in which a container has a fixed address. */
function chooseStaticOfflineBlocks(turn: Turn, recorded: readonly Piece[]): readonly Piece[] {
  const { state } = turn;
  const { count = 0, isFitted, pins } = state.offline ?? {};
  if (count === 0 || !(isFitted || pins)) return [];
  const inUse = [...state.blocks.values()]
    .filter(({ phase, used, usable }) => phase === 'open' && used > 0 && usable === 0)
    .filter((block) => !recorded.some((each) => isSameBlock(each, block)))
    .map(({ pool, prefix }) => ({ pool, prefix }));
  const blocks = [...recorded, ...inUse]
    .filter((block) => isStaticBlock(state, block) && !isYielded(turn, block))
    .filter((block) => isOpenInEstate(usableEstate(turn, 'openNamed'), block));
  // Skip sticky pools, because a VM's address must be able to move while it is in use.
  return [...state.pools.values()]
    .filter(({ name, disabled, stickyMs }) => !disabled && !stickyMs && !isOutsideZone(state, name))
    .flatMap(({ name }) => blocks.filter(({ pool }) => pool === name).slice(0, maxStaticBlocks));
}

/** True if the block is yielded, or all of its addresses are excluded or fenced. */
function isYieldedOrUnusable(turn: Turn, block: Piece): boolean {
  const { usable } = turn.state.blocks.get(blockKey(block.pool, block.prefix)) ?? {};
  return usable === 0 || isYielded(turn, block);
}

/** True if a dispute resolution has taken the block out of the run directory. */
function isYielded({ state, env }: Turn, { pool, prefix }: Piece): boolean {
  if (state.blocks.has(blockKey(pool, prefix))) return false;
  return env.replica.rulings.waiting.some(({ missing }) => missing.includes(state.member));
}

/** True if the estate lists this block as open. */
function isOpenInEstate({ holdings }: Estate, block: Piece): boolean {
  return listsBlock(openHoldings(holdings), block);
}

/** Those of the blocks that the estate lists as open. */
export function openInEstate({ holdings }: Estate, blocks: readonly Piece[]): readonly Piece[] {
  return blocksAmong(blocks, openHoldings(holdings));
}

const openHoldingsCache = new WeakMap<Estate['holdings'], Estate['holdings']>();

function openHoldings(holdings: Estate['holdings']): Estate['holdings'] {
  return openHoldingsCache.getOrInsertComputed(holdings, (all) =>
    all.filter(({ use }) => use === 'committed'),
  );
}

/** True while the pool has too few blocks that are, or can become, offline blocks. */
export function lacksOfflineBlocks(state: NodeState, { name }: Pool): boolean {
  if (state.offline === undefined || state.quarantined) return false;
  if (state.offline.chosen) return false;
  let count = 0;
  for (const { pool, prefix, phase, usable } of state.blocks.values()) {
    if (pool !== name || usable === 0) continue;
    if (phase === 'open' || isOfflineBlock(state, pool, prefix)) count += 1;
  }
  return count < wantedOfflineBlockCount(state, name);
}

/** True if both name the same block. */
function isSameBlock(one: Piece, other: Piece | undefined): boolean {
  return one.pool === other?.pool && one.prefix === other.prefix;
}
