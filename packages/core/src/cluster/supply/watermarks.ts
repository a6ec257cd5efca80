/**
 * Keeps a node's spare space between its watermarks: opens a block when few free addresses are left, requests space
 * when the reserve runs low, and withdraws blocks that stay empty.
 *
 * Guarantees:
 * - A plugin's request leads to one write with enough blocks for the waiting ADDs, however often it is repeated.
 * - A block is withdrawn only if the remaining free addresses reach both the low watermark and `highFree`. The
 *   exceptions are a block without usable addresses, and space that a starved node waits for
 *   (`exchange/scarce.ts`).
 * - A high rate of ADDs raises the low watermark up to `highFree`. That opens reserve blocks sooner, but causes no
 *   additional requests to other members.
 */
import { prefixOf } from '../../address/index.ts';
import { alarm } from '../../diagnostics/index.ts';
import type { Pool } from '../../pool/types.ts';
import {
  beginCooldown,
  capacityOf,
  closeBlock,
  closeUnlisted,
  estateFor,
  freeCommitted,
  isStatic,
  noteOpened,
  noteUse,
  noteWiped,
  noteWithdrawn,
  quarantine,
} from '../blocks/index.ts';
import type { Input } from '../contract/index.ts';
import {
  endPause,
  forgetAnswers,
  grantEarmarkedBlock,
  minBatchSize,
  postponeRefill,
  requestSpace,
} from '../exchange/index.ts';
import { isDraining } from '../members/index.ts';
import {
  type AllocationRate,
  backlogOf,
  blockKey,
  idleRate,
  isOfflineBlock,
  isOutsideZone,
  isSticky,
  mayOpen,
  type NodeState,
  sliceOf,
  type Turn,
  watermarksOf,
} from '../state/index.ts';
import { intend } from '../writes/index.ts';
import { release } from './offlineMarks.ts';
import { leadMs, lowWatermark, quicken } from './pace.ts';
import { planSupply } from './plan.ts';
import { beginSearch, searchesDue } from './search.ts';
import { onDemandDue, smallPoolsDue } from './small.ts';
import { seekConfined, seekUnfenced, soughtDue } from './sought.ts';
import {
  excludedOf,
  freeFor,
  helps,
  isCommitting,
  noteBacklog,
  recordBlockRequest,
} from './wishes.ts';
import { zonesDue } from './zones.ts';

/** A plugin's request that arrives this soon after a block opened is assumed to predate that block. */
const freshMs = 1_000;

/**
 * Opens blocks and requests space as `planSupply` decides for one pool, unless the node cannot open a block or is
 * already opening one.
 */
function ensureSpace(turn: Turn, pool: Pool): void {
  const { state, env } = turn;
  if (!mayOpen(state) || state.isLeaving) return;
  // Skip a pool whose zones have just changed. `poolsDue` applies them later in this step, and then plans again.
  if (env.replica.pools.current.get(pool.name)?.zone?.join() !== pool.zone?.join()) return;
  onDemandDue(turn, pool);
  if (isOutsideZone(state, pool.name)) {
    sliceOf(state, 'supply').wanted.delete(pool.name);
    return forgetAnswers(turn, pool.name);
  }
  if (capacityOf(pool).blocks === 0) return forgetAnswers(turn, pool.name);
  // A draining node gets a block only for a waiting container.
  if (isDraining(state) && !state.wanted.has(pool.name)) return forgetAnswers(turn, pool.name);
  if (isCommitting(state, pool.name)) return;
  const spare = estateFor(turn, 'open');
  const excluded = excludedOf(state, pool.name, env.nowMs);
  const { open, named, request } = planSupply({ state, pool, nowMs: env.nowMs, spare, excluded });
  for (const block of open)
    intend(turn, { kind: 'change', change: { kind: 'commit', pool: pool.name, block } });
  if (named?.kind === 'unfenced') seekUnfenced(turn, pool, named.fence, excluded);
  if (named?.kind === 'confined') seekConfined(turn, pool, excluded, named.hasReserve);
  if (request === 'wait') return;
  if (request === 'none') return forgetAnswers(turn, pool.name);
  const needed = request === 'urgent';
  requestSpace(turn, pool, { needed, isChoosy: needed && excluded.length > 0 });
}

/**
 * Runs all supply work: `ensureSpace` for every pool, requests for specific blocks, searches, and grants to other
 * zones.
 */
export function ensureAll(turn: Turn): void {
  smallPoolsDue(turn);
  soughtDue(turn);
  searchesDue(turn);
  for (const pool of turn.state.pools.values()) ensureSpace(turn, pool);
  zonesDue(turn);
}

/** Handles a plugin's request for a block, made because its ADD found no free address. */
export function onWanted(turn: Turn, input: Extract<Input, { type: 'wanted' }>): void {
  const { state, env } = turn;
  const pool = state.pools.get(input.pool);
  if (pool === undefined || isOutsideZone(state, pool.name)) return;
  const { excluded = [], count = 1 } = input;
  if (capacityOf(pool).blocks === 0) return;
  const prefixes = excluded.map(prefixOf);
  noteBacklog(turn, pool, prefixes, count);
  if (freeFor(state, pool, prefixes, env.nowMs - freshMs) >= count) return;
  if (!state.wanted.has(pool.name)) endPause(turn, pool.name);
  sliceOf(state, 'supply').wanted.add(pool.name);
  recordBlockRequest(state, pool.name, excluded, env.nowMs);
  const isBurst = backlogOf(state, pool.name, env.nowMs) >= minBatchSize;
  if (isBurst && state.small.has(pool.name)) postponeRefill(turn, pool.name);
  beginSearch(turn, pool, excluded);
  ensureSpace(turn, pool);
}

/** Handles the run directory's count of the addresses in use in each block. A block that is not listed is empty. */
export function onUsage(turn: Turn, input: Extract<Input, { type: 'usage' }>): void {
  const { state, env } = turn;
  const { paces } = sliceOf(state, 'supply');
  closeUnlisted(turn, input.blocks);
  for (const [pool, count] of noteUse(turn, input.blocks)) {
    paces.set(pool, quicken(allocationRate(state, pool), count, env.nowMs, leadMs(state.tuning)));
  }
}

function allocationRate(state: NodeState, pool: string): AllocationRate {
  return state.paces.get(pool) ?? idleRate;
}

/**
 * Handles the report that a block is open in the run directory. Either it was just published, or it could not be
 * withdrawn because it came into use again.
 */
export function onPublished(turn: Turn, input: Extract<Input, { type: 'published' }>): void {
  const { state, env } = turn;
  const { pool: name, prefix } = input;
  grantEarmarkedBlock(turn, input, false);
  if (!noteOpened(turn, name, prefix)) return;
  const pool = state.pools.get(name);
  if (pool !== undefined && !helps(pool, prefix, excludedOf(state, name, env.nowMs))) return;
  const { wanted, wishes, backlogs } = sliceOf(state, 'supply');
  backlogs.delete(name);
  wanted.delete(name);
  wishes.delete(name);
}

/**
 * Withdraws blocks that have been empty for long, while enough free addresses remain. A quarantined node withdraws
 * none: it cannot return them to the reserve, so opening replacements would use the reserve up.
 */
export function withdrawDue(turn: Turn): void {
  const { state, env } = turn;
  if (state.quarantined) return;
  for (const pool of state.pools.values()) {
    let free = freeCommitted(state, pool);
    const watermarks = watermarksOf(state, pool);
    const threshold = lowWatermark(allocationRate(state, pool.name), watermarks, env.nowMs);
    const minFree = Math.max(watermarks.highFree, threshold);
    for (const block of state.blocks.values()) {
      if (block.pool !== pool.name || block.phase !== 'open') continue;
      if (block.emptySinceMs === undefined) continue;
      // From the reserve, the previous addresses of stopped containers could go to those of another node.
      if (block.previous && block.usable > 0) continue;
      if (isOfflineBlock(state, pool.name, block.prefix) && !isStatic(state, block)) continue;
      if (isSticky(state, pool.name, block.prefix)) continue;
      if (env.nowMs - block.emptySinceMs < state.tuning.withdrawAfterMs) continue;
      const freeAfter = free - block.usable;
      if (freeAfter < minFree && helps(pool, block.prefix, [])) continue;
      free = freeAfter;
      closeBlock(turn, 'spare', pool.name, block.prefix);
    }
  }
}

/** Handles a block's removal from the run directory. If this node owns the block, it returns to the reserve. */
export function onWithdrawn(turn: Turn, input: Extract<Input, { type: 'withdrawn' }>): void {
  const isOwn = noteWithdrawn(turn, input.pool, input.prefix);
  // An address that is kept for a name needs no cooldown.
  const { cooldownMs = 0 } = isSticky(turn.state, input.pool, input.prefix) ? {} : input;
  if (isOwn && cooldownMs > 0 && turn.state.drains) beginCooldown(turn, input, cooldownMs);
  if (isOwn) release(turn, { pool: input.pool, prefix: input.prefix });
  // An offline block is granted only once the disk no longer lists it: see `settleWithdrawn`.
  if (isOwn && isOfflineBlock(turn.state, input.pool, input.prefix)) return;
  grantEarmarkedBlock(turn, input, isOwn);
}

/**
 * Stops using a block whose files were wiped from the run directory, and raises the alarm `wiped`. Containers may still
 * have its addresses.
 */
export function onWiped(turn: Turn, input: Extract<Input, { type: 'wiped' }>): void {
  noteWiped(turn, input.pool, input.prefix);
  const { pool, prefix, lost } = input;
  quarantine(turn, blockKey(pool, prefix), alarm('wiped', lost, { pool, prefix }));
}
