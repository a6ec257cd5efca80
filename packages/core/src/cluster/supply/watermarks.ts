/**
 * How much a node keeps at hand: commits a block when few free addresses are left, asks for more when
 * the reserve runs low, withdraws blocks that stay empty.
 *
 * Guarantees: a wish leads to one write with enough blocks for the ADDs that wait, however often it is repeated; a block is withdrawn only while
 * `highFree` free addresses and the low mark remain without it, or it has no usable address, or another node waits for scarce space (`exchange/scarce.ts`).
 * The pace of ADDs raises the low mark, up to `highFree`, for blocks that are at hand in reserve; others are asked for no more than
 * without it.
 */
import { prefixOf } from '../../address/index.ts';
import type { Cidr, Prefix } from '../../address/types.ts';
import { alarm } from '../../diagnostics/index.ts';
import { type Estate, pickCommit, reserveBlocks } from '../../estate/index.ts';
import type { Pool } from '../../pool/types.ts';
import {
  capacityOf,
  freeCommitted,
  hasOpen,
  noteOpened,
  noteUse,
  noteWiped,
  noteWithdrawn,
  quarantine,
  shut,
} from '../blocks/index.ts';
import type { Input } from '../contract/index.ts';
import {
  askForSpace,
  blocksFor,
  endPause,
  forgetAnswers,
  isScarce as isScarceIn,
  keepPromise,
} from '../exchange/index.ts';
import type { Pace, Turn } from '../state/index.ts';
import {
  blockKey,
  fencedIn,
  idlePace,
  isKept,
  isMarkedOffline,
  mayOpen,
  type NodeState,
  watermarksOf,
} from '../state/index.ts';
import { intend } from '../writes/index.ts';
import { lacksOffline, release } from './offlineMarks.ts';
import { leadMs, lowMark, quicken } from './pace.ts';
import { beginSearch, isSearching, searchesDue } from './search.ts';
import { onDemandDue, smallPoolsDue } from './small.ts';
import { soughtDue } from './sought.ts';
import { seekConfined, seekUnfenced } from './unfenced.ts';
import {
  batchOf,
  excludedOf,
  freeFor,
  hasPlenty,
  helps,
  isCommitting,
  isConfined,
  noteBacklog,
  noteWish,
  pickFor,
  spareOf,
} from './wishes.ts';
import { writable } from './writable.ts';

/** A wish that arrives this soon after a block was opened has not seen that block yet. */
const freshMs = 1_000;

/** Why a block is opened. `isFree`: few addresses are free, so a block is of use even if it has none outside `excluded`. */
interface Occasion {
  readonly excluded: readonly Prefix[];
  readonly isDue: boolean;
  readonly isFree: boolean;
}

/** The block to open next, if any. */
function nextBlock(
  state: NodeState,
  usable: Estate,
  pool: Pool,
  { excluded, isDue, isFree }: Occasion,
): Cidr | undefined {
  const fenced = fencedIn(state, pool.name);
  const picked = isDue ? pickFor(usable, pool, [...excluded, ...fenced]) : undefined;
  const block = picked ?? (isFree ? pickFor(usable, pool, fenced) : undefined);
  if (block !== undefined || fenced.length === 0 || hasOpen(state, pool)) return block;
  // A node without any block is not ready, so it opens a fenced one: if possible, one that no other node needs.
  const { othersOwn = [] } = state.fences?.get(pool.name) ?? {};
  return pickFor(usable, pool, othersOwn) ?? pickCommit(usable, pool);
}

/** Sees to it that a pool has enough: commit, else ask. */
function ensureSpace(turn: Turn, pool: Pool): void {
  const { state, env } = turn;
  if (!mayOpen(state) || state.isLeaving) return;
  onDemandDue(turn, pool);
  if (capacityOf(pool).blocks === 0) return forgetAnswers(turn, pool.name);
  if (isCommitting(state, pool.name)) return;
  const usable = spareOf(turn);
  const excluded = excludedOf(state, pool.name, env.nowMs);
  const free = freeCommitted(state, pool);
  const marks = watermarksOf(state, pool);
  const isScarce = isScarceIn(state, pool.name, env.nowMs);
  const isWanted = state.wanted.has(pool.name);
  const isNeedy = isWanted || !hasOpen(state, pool);
  const isShort = isNeedy || (free < marks.lowFree && !isScarce);
  const isBrisk = free < lowMark(paceOf(state, pool.name), marks, env.nowMs) && !isScarce;
  const isFree = excluded.length > 0 && free < marks.lowFree;
  const needsOffline = !isScarce && lacksOffline(state, pool);
  const isDue = isShort || isBrisk || needsOffline;
  const block = nextBlock(state, usable, pool, { excluded, isDue, isFree });
  const left = reserveBlocks(usable.holdings, pool.name, pool.blockLength);
  const opened = block === undefined ? 0 : commit(turn, usable, pool, block, excluded);
  // Its run directory was wiped: it goes on with what it has.
  if (state.quarantined) return;
  const isLacking = isShort && block === undefined;
  const fence = state.fences?.get(pool.name);
  const isFenced = fence?.state === 'open' && hasOpen(state, pool);
  if (isLacking && isFenced) seekUnfenced(turn, pool, fence, excluded);
  const asks = isLacking && !isFenced && !isLeftToSearch(state, pool, excluded, left > 0);
  if (asks) seekConfined(turn, pool, excluded, left > 0);
  const needed = asks && (excluded.length === 0 || !hasPlenty(usable, pool));
  const isBare = isLacking && left === 0 && !hasOpen(state, pool);
  const isLow = (isBare || left - opened < marks.reserveBlocks) && !isScarce;
  const isChoosy = needed && excluded.length > 0;
  // Under a fence, what arrives may be fenced too.
  const isOut = needsOffline && left === 0 && fencedIn(state, pool.name).length === 0;
  if (needed || isLow || isOut) askForSpace(turn, pool, { needed, isChoosy });
  else forgetAnswers(turn, pool.name);
}

/** Opens a block, and if no address is free as many more as `batchOf` says. Returns their number. */
function commit(
  turn: Turn,
  usable: Estate,
  pool: Pool,
  first: Cidr,
  excluded: readonly Prefix[],
): number {
  const { state } = turn;
  const isOut = state.wanted.has(pool.name) || freeCommitted(state, pool) === 0;
  const count = isOut ? batchOf(turn, pool) : 1;
  const unusable = [...excluded, ...fencedIn(state, pool.name)];
  const more = count > 1 ? blocksFor(usable, pool, unusable, count) : [];
  const blocks = new Set([first, ...more]);
  for (const block of blocks)
    intend(turn, { kind: 'change', change: { kind: 'commit', pool: pool.name, block } });
  return blocks.size;
}

/**
 * True where rounds of requests would take blocks that others need, or bring blocks that the waiting container cannot use.
 * `hasReserve`: the node has spare blocks, and none of them helps.
 */
function isLeftToSearch(
  state: NodeState,
  pool: Pool,
  excluded: readonly Prefix[],
  hasReserve: boolean,
): boolean {
  if (state.small?.has(pool.name))
    return !state.wanted.has(pool.name) || isSearching(state, pool.name);
  return isSearching(state, pool.name) && (hasReserve || isConfined(pool, excluded));
}

/** `ensureSpace` for every pool, and what certain addresses need. */
export function ensureAll(turn: Turn): void {
  smallPoolsDue(turn);
  soughtDue(turn);
  searchesDue(turn);
  for (const pool of turn.state.pools.values()) ensureSpace(turn, pool);
}

/** A plugin found nothing free and waits. */
export function onWanted(turn: Turn, input: Extract<Input, { type: 'wanted' }>): void {
  const { state, env } = turn;
  const pool = state.pools.get(input.pool);
  if (pool === undefined) return;
  const { excluded = [], count = 1 } = input;
  if (capacityOf(pool).blocks === 0) return;
  const prefixes = excluded.map(prefixOf);
  noteBacklog(turn, pool, prefixes, count);
  if (freeFor(state, pool, prefixes, env.nowMs - freshMs) >= count) return;
  if (!state.wanted.has(pool.name)) endPause(turn, pool.name);
  writable(state).wanted.add(pool.name);
  noteWish(state, pool.name, excluded, env.nowMs);
  beginSearch(turn, pool, excluded);
  ensureSpace(turn, pool);
}

/** The run directory's count of what is used. A block that is not listed is empty. */
export function onUsage(turn: Turn, input: Extract<Input, { type: 'usage' }>): void {
  const { state, env } = turn;
  const { paces } = writable(state);
  for (const [pool, count] of noteUse(turn, input.blocks)) {
    paces.set(pool, quicken(paceOf(state, pool), count, env.nowMs, leadMs(state.tuning)));
  }
}

function paceOf(state: NodeState, pool: string): Pace {
  return state.paces.get(pool) ?? idlePace;
}

/** A block is open in the run directory: for the first time, or still, because it came into use again. */
export function onPublished(turn: Turn, input: Extract<Input, { type: 'published' }>): void {
  const { state, env } = turn;
  const { pool: name, prefix } = input;
  keepPromise(turn, input, false);
  if (!noteOpened(turn, name, prefix)) return;
  const pool = state.pools.get(name);
  if (pool !== undefined && !helps(pool, prefix, excludedOf(state, name, env.nowMs))) return;
  const { wanted, wishes, backlogs } = writable(state);
  backlogs?.delete(name);
  wanted.delete(name);
  wishes.delete(name);
}

/**
 * Withdraws blocks that have been empty for long, while enough free addresses remain. None in quarantine: nothing goes back to
 * reserve then, and each new need would take another block out of it.
 */
export function withdrawDue(turn: Turn): void {
  const { state, env } = turn;
  if (state.quarantined) return;
  for (const pool of state.pools.values()) {
    let free = freeCommitted(state, pool);
    const marks = watermarksOf(state, pool);
    const mark = lowMark(paceOf(state, pool.name), marks, env.nowMs);
    const least = Math.max(marks.highFree, mark);
    for (const block of state.blocks.values()) {
      if (block.pool !== pool.name || block.phase !== 'open') continue;
      if (block.emptySinceMs === undefined) continue;
      if (isMarkedOffline(state, pool.name, block.prefix)) continue;
      if (isKept(state, pool.name, block.prefix)) continue;
      if (env.nowMs - block.emptySinceMs < state.tuning.withdrawAfterMs) continue;
      const rest = free - block.usable;
      if (rest < least && helps(pool, block.prefix, [])) continue;
      free = rest;
      shut(turn, 'spare', pool.name, block.prefix);
    }
  }
}

/** A withdrawn block is gone from the run directory: it goes back to reserve, if it is this node's. */
export function onWithdrawn(turn: Turn, input: Extract<Input, { type: 'withdrawn' }>): void {
  const isOwn = noteWithdrawn(turn, input.pool, input.prefix);
  if (isOwn) release(turn, { pool: input.pool, prefix: input.prefix });
  keepPromise(turn, input, isOwn);
}

/** Somebody wiped the run directory, or links in it, while containers may live: that block stops, and the alarm says so. */
export function onWiped(turn: Turn, input: Extract<Input, { type: 'wiped' }>): void {
  noteWiped(turn, input.pool, input.prefix);
  const { pool, prefix, lost } = input;
  quarantine(turn, blockKey(pool, prefix), alarm('wiped', lost, { pool, prefix }));
}
