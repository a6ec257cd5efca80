/**
 * Hold-downs. A forgotten member's blocks wait before they are reused, because its containers may
 * still run. The wait is extended while a guardian is in contact with that member (see guarding/departedContact.ts).
 * A holding that another member pins has no timer: it is in `pinnedHoldDowns`, and not in `holdDownDeadlines` (see pinned.ts).
 * While a replaced peer's pins are in doubt, any holding may be one of its ranges, so none has a timer.
 */
import {
  covers,
  enclosingPrefix,
  formatPrefix,
  overlaps,
  parseAddress,
  prefixOf,
  subtract,
} from '../../address/index.ts';
import type { Cidr, Prefix } from '../../address/types.ts';
import { containing, type Holding } from '../../estate/index.ts';
import type { Input, Piece } from '../contract/index.ts';
import { blockKey, estateOf, type NodeState, sliceOf, type Turn } from '../state/index.ts';
import { createPinCheck, endHoldDown } from './pinned.ts';

/** A hold-down lasts at least this many heartbeats from its start, and from each contact with the former owner. */
const minHoldDownHeartbeats = 2;

/** Records at startup whether the shell probes addresses before a hold-down ends. */
export function startHoldDowns({ state }: Turn, probes: boolean | undefined): void {
  if (probes === true) sliceOf(state, 'blocks').probesHoldDowns = true;
}

/**
 * True if the holding's hold-down ends only after a hold-down probe. An address that a handover earmarks for a current
 * member needs no probe: the VM there would answer, and no other workload can get the address.
 */
function needsProbe(state: NodeState, { pool, prefix, promisedTo }: Holding): boolean {
  const { probesHoldDowns, handovers } = state;
  if (!probesHoldDowns) return false;
  if (promisedTo === undefined) return true;
  return handovers?.earmarks.get(blockKey(pool, prefix))?.departedSinceMs !== undefined;
}

/** Ends the hold-downs that have expired, unless they wait for a hold-down probe (see `onHoldDownProbed`). */
export function endExpiredHoldDowns(turn: Turn): void {
  const { state, env } = turn;
  if (!state.booted || state.quarantined) return;
  syncTimersWithPins(turn);
  for (const holding of estateOf(state).holdings) {
    const { pool, prefix, use } = holding;
    if (use !== 'resting' || needsProbe(state, holding)) continue;
    const key = blockKey(pool, prefix);
    const atMs = state.holdDownDeadlines.get(key);
    if (atMs === undefined || env.nowMs < atMs) continue;
    sliceOf(state, 'blocks').holdDownDeadlines.set(key, env.nowMs + state.tuning.persistRetryMs);
    endHoldDown(turn, holding);
  }
}

/** Stops the timers of holdings that another member pins, and resumes those whose pins have ended. */
function syncTimersWithPins(turn: Turn): void {
  const { state, env } = turn;
  const { holdDownDeadlines, pinnedHoldDowns, holdDownExtensions } = sliceOf(state, 'blocks');
  if (holdDownDeadlines.size === 0 && pinnedHoldDowns.size === 0) return;
  const isPinned = createPinCheck(turn);
  const arePinsInDoubt = env.replica.pins.doubted().length > 0;
  for (const holding of estateOf(state).holdings) {
    if (holding.use !== 'resting') continue;
    const key = blockKey(holding.pool, holding.prefix);
    const untilMs = holdDownDeadlines.get(key) ?? pinnedHoldDowns.get(key);
    if (untilMs === undefined) continue;
    if (arePinsInDoubt || isPinned(holding)) {
      pinnedHoldDowns.set(key, untilMs);
      holdDownDeadlines.delete(key);
      holdDownExtensions.delete(key);
    } else if (pinnedHoldDowns.delete(key)) {
      holdDownDeadlines.set(key, Math.max(untilMs, env.nowMs + minHoldDownMs(state)));
    }
  }
}

/**
 * Extends hold-downs to at least `minHoldDownMs` from now. The estate does not record each block's former owner, so this
 * applies to all of them, or to those that overlap `onlyPiece`.
 */
export function extendHoldDowns({ state, env }: Turn, onlyPiece?: Piece): void {
  const atMs = env.nowMs + minHoldDownMs(state);
  const slice = sliceOf(state, 'blocks');
  for (const [key, untilMs] of slice.holdDownDeadlines) {
    if (untilMs >= atMs || (onlyPiece !== undefined && !holdingOverlaps(state, key, onlyPiece)))
      continue;
    slice.holdDownDeadlines.set(key, atMs);
    slice.holdDownExtensions.set(key, { cause: 'contact' });
  }
}

function holdingOverlaps(state: NodeState, key: string, { pool, prefix }: Piece): boolean {
  const piece = prefixOf(prefix);
  return estateOf(state).holdings.some(
    (each) =>
      each.pool === pool &&
      blockKey(pool, each.prefix) === key &&
      overlaps(prefixOf(each.prefix), piece),
  );
}

/** The keys of the hold-downs in a pool on this node, within `area` if given. */
function holdDownKeys(state: NodeState, name: string, area?: readonly Prefix[]): readonly string[] {
  return estateOf(state)
    .holdings.filter(({ pool, use }) => use === 'resting' && pool === name)
    .filter(({ prefix }) => area?.some((each) => overlaps(each, prefixOf(prefix))) !== false)
    .map(({ prefix }) => blockKey(name, prefix));
}

/** True if this node keeps the block unused because another member pins it. */
export function isPinnedInHoldDown(state: NodeState, name: string, block: Prefix): boolean {
  return holdDownKeys(state, name, [block]).some((key) => state.pinnedHoldDowns.has(key));
}

function timedHoldDownKeys(
  state: NodeState,
  name: string,
  area?: readonly Prefix[],
): readonly string[] {
  return holdDownKeys(state, name, area).filter((key) => state.holdDownDeadlines.has(key));
}

/**
 * True if the pool has hold-down timers in `area` and all are extended, so that `holdDownLeftMs` is only the time until
 * the next check.
 */
export function isHoldDownExtended(
  state: NodeState,
  name: string,
  area?: readonly Prefix[],
): boolean {
  const keys = timedHoldDownKeys(state, name, area);
  return keys.length > 0 && keys.every((key) => state.holdDownExtensions.has(key));
}

/**
 * Returns the milliseconds until the pool's first hold-down in `area` can end, or undefined if no timer runs there.
 * Hold-downs that were extended past their deadline are ignored, unless all were extended.
 */
export function holdDownLeftMs(
  state: NodeState,
  name: string,
  nowMs: number,
  area?: readonly Prefix[],
): number | undefined {
  let earliestMs: number | undefined;
  const keys = timedHoldDownKeys(state, name, area);
  const unextendedKeys = keys.filter((key) => !state.holdDownExtensions.has(key));
  for (const key of unextendedKeys.length > 0 ? unextendedKeys : keys) {
    const untilMs = state.holdDownDeadlines.get(key);
    if (untilMs !== undefined) earliestMs = Math.min(earliestMs ?? untilMs, untilMs);
  }
  return earliestMs === undefined ? undefined : Math.max(0, Math.ceil(earliestMs - nowMs));
}

/**
 * For a block that this node inherited during its hold-down, returns when the previous heir would have ended that
 * hold-down. Returns infinity if that time is unknown.
 */
function inheritedHoldDownEndMs({ holdDowns }: NodeState, record: string): number {
  for (const { inherited } of holdDowns.values()) {
    const untilMs = inherited?.get(record);
    if (untilMs !== undefined) return untilMs;
  }
  return Number.POSITIVE_INFINITY;
}

/** The shortest hold-down: long enough for a guardian to report that it is in contact with the former owner. */
export function minHoldDownMs({ tuning }: NodeState): number {
  return minHoldDownHeartbeats * tuning.heartbeatMs;
}

/**
 * Starts hold-down timers for holdings that are new in the decided estate. The timers restart with the agent. A block
 * that was already in hold-down at a forgotten heir waits only for the remainder (see guarding/holdDowns.ts).
 */
export function updateHoldDownTimers(turn: Turn): void {
  const { state, env } = turn;
  const { holdDownDeadlines, pinnedHoldDowns, holdDownExtensions } = sliceOf(state, 'blocks');
  const keys = new Set<string>();
  for (const { pool, prefix, use, record } of state.register.value.estate.holdings) {
    if (use !== 'resting') continue;
    const key = blockKey(pool, prefix);
    keys.add(key);
    if (holdDownDeadlines.has(key) || pinnedHoldDowns.has(key)) continue;
    if (copyHoldDownToRemainder(state, env.nowMs, pool, prefix)) continue;
    const holdDownMs = Math.min(
      state.tuning.forgetRestMs,
      inheritedHoldDownEndMs(state, record) - env.nowMs,
    );
    holdDownDeadlines.set(key, env.nowMs + Math.max(holdDownMs, minHoldDownMs(state)));
  }
  for (const key of holdDownDeadlines.keys()) if (!keys.has(key)) holdDownDeadlines.delete(key);
  for (const key of holdDownExtensions.keys()) if (!keys.has(key)) holdDownExtensions.delete(key);
  for (const key of pinnedHoldDowns.keys()) if (!keys.has(key)) pinnedHoldDowns.delete(key);
  syncTimersWithPins(turn);
}

/**
 * Copies the deadline and cause of an expired or extended hold-down to `prefix`, which remains of a holding after a
 * probe has released other parts. Returns false if no such hold-down covers `prefix`.
 */
function copyHoldDownToRemainder(
  state: NodeState,
  nowMs: number,
  pool: string,
  prefix: Cidr,
): boolean {
  const { holdDownDeadlines, holdDownExtensions } = sliceOf(state, 'blocks');
  for (const [key, untilMs] of holdDownDeadlines) {
    const extension = holdDownExtensions.get(key);
    if (extension === undefined && untilMs > nowMs) continue;
    const [name, parentPrefix = ''] = key.split(' ');
    if (name !== pool || !covers(prefixOf(parentPrefix), prefixOf(prefix))) continue;
    holdDownDeadlines.set(blockKey(pool, prefix), untilMs);
    if (extension !== undefined) holdDownExtensions.set(blockKey(pool, prefix), extension);
    return true;
  }
  return false;
}

// Before a hold-down ends, the shell probes its addresses on the network, and reports which of them answered.
//
// Guarantee: a block with an address that answered stays in hold-down in the register, so no node opens it, also after
// a restart.

/**
 * If a hold-down probe would split a prefix into more parts than this, the whole prefix stays in hold-down, so that the
 * register stays small.
 */
const maxPartsAfterProbe = 64;
/** Likewise, the blocks that answer may split this node's hold-downs into at most this many holdings in all. */
const maxHoldDownHoldings = 256;

/** The holdings whose hold-down has expired and that wait for a probe, the most overdue first. */
export function overdueHoldDowns(state: NodeState, nowMs: number): readonly Holding[] {
  if (!state.booted || state.quarantined) return [];
  const endMs = ({ pool, prefix }: Holding): number =>
    state.holdDownDeadlines.get(blockKey(pool, prefix)) ?? Number.POSITIVE_INFINITY;
  return estateOf(state)
    .holdings.filter((holding) => holding.use === 'resting' && endMs(holding) <= nowMs)
    .filter((holding) => needsProbe(state, holding))
    .sort((one, other) => endMs(one) - endMs(other));
}

/**
 * Ends the hold-down of the probed blocks in which no address answered. The others are probed again after a heartbeat.
 * A result may cover only a part of a holding, whose other parts then stay due.
 */
export function onHoldDownProbed(turn: Turn, result: Extract<Input, { type: 'probed' }>): void {
  const { state, env } = turn;
  const { pool, prefix, answered, failure } = result;
  const inHoldDown = estateOf(state).holdings.filter(({ use }) => use === 'resting');
  const holding = containing(inHoldDown, pool, prefixOf(prefix));
  if (holding === undefined) return;
  const key = blockKey(pool, holding.prefix);
  const isWholeHolding = holding.prefix === prefix;
  const blockLength = state.pools.get(pool)?.blockLength;
  // Check the deadline again, because the hold-down may have been extended while its addresses were probed.
  const isExpired = (state.holdDownDeadlines.get(key) ?? Number.POSITIVE_INFINITY) <= env.nowMs;
  if (!isExpired || blockLength === undefined || state.quarantined) return;
  const slice = sliceOf(state, 'blocks');
  if (isWholeHolding) slice.holdDownDeadlines.set(key, env.nowMs + state.tuning.heartbeatMs);
  if (answered.length > 0)
    slice.holdDownExtensions.set(key, { cause: 'answers', addresses: answered });
  else if (failure !== undefined)
    slice.holdDownExtensions.set(key, { cause: 'probe-failed', detail: failure });
  else if (isWholeHolding || slice.holdDownExtensions.get(key)?.cause !== 'answers')
    slice.holdDownExtensions.delete(key);
  if (failure !== undefined) return;
  const liveBlocks = answered.flatMap((text) => {
    const address = parseAddress(text);
    return address.ok ? [enclosingPrefix(address.value, blockLength)] : [];
  });
  const silentParts = subtract(prefixOf(prefix), liveBlocks).map(formatPrefix);
  if (silentParts.length > maxPartsAfterProbe) return;
  if (liveBlocks.length > 0 && inHoldDown.length + silentParts.length > maxHoldDownHoldings) return;
  for (const part of silentParts) endHoldDown(turn, { pool, prefix: part });
}
