/**
 * The inputs and timers of the table of sticky names. A node has no table, and sends nothing, unless a pool's addresses
 * follow names between nodes.
 */

import { prefixOf } from '../../address/index.ts';
import type { ObservedBinding } from '../../claims/agent/observedNames.ts';
import { containing, type Holding } from '../../estate/index.ts';
import {
  demandOf,
  type Input,
  isDemand,
  isOpenReport,
  type NameBinding,
  type Piece,
} from '../contract/index.ts';
import {
  estateOf,
  mayOpenBlocks,
  type NameState,
  type NodeState,
  sliceOf,
  type Turn,
} from '../state/index.ts';
import { onSpaceArrived, onStickyAddressWanted, retryAwaitedAddresses } from './awaited.ts';
import { compareNameTables, publishBindings } from './replicate.ts';
import {
  baseVersion,
  isClusterSticky,
  keyOf,
  mergeBindings,
  refreshBindings,
  wallClockMs,
} from './table.ts';
import { advanceVmLookups, onVmQuestions } from './vmLookup.ts';

/** Creates, prunes or removes the table of sticky names after the pools have changed. */
function syncNameTableWithPools(turn: Turn): void {
  const { state, env } = turn;
  const slice = sliceOf(state, 'names');
  if (slice.names?.pools === state.pools) return;
  if (![...state.pools.values()].some(isClusterSticky)) {
    if (slice.names === undefined) return;
    delete slice.names;
    turn.effects.push({ type: 'event', event: { type: 'names' } });
    return;
  }
  slice.names ??= emptyNameTable();
  const { names } = slice;
  for (const [key, binding] of names.bindings) {
    const pool = state.pools.get(binding.pool);
    if (!isClusterSticky(pool) || binding.version <= baseVersion(pool)) names.bindings.delete(key);
  }
  names.pools = state.pools;
  names.dueAtMs = env.nowMs;
  names.compareAtMs = env.nowMs + state.tuning.syncMs;
  refreshBindings(turn, names, true);
  compareNameTables(turn);
}

function emptyNameTable(): NameState {
  return {
    bindings: new Map(),
    kept: new Map(),
    seen: undefined,
    seenAtMs: 0,
    awaited: new Map(),
    refusedAtMs: new Map(),
    shortages: new Map(),
    pools: undefined,
    dueAtMs: 0,
    compareAtMs: 0,
    sentAtMs: new Map(),
  };
}

/** Loads the table of sticky names that an earlier start stored. */
function loadStoredNameTable(turn: Turn, stored: readonly NameBinding[] = []): void {
  if (stored.length === 0) return;
  const names = emptyNameTable();
  mergeBindings(names, stored);
  sliceOf(turn.state, 'names').names = names;
}

/** Handles the shell's report of which addresses sticky names use or have released in the run directory. */
function onNamesSeen(turn: Turn, input: Extract<Input, { type: 'namesSeen' }>): void {
  const { names } = sliceOf(turn.state, 'names');
  if (names === undefined) return;
  const addresses = input.addresses.filter(({ pool }) =>
    isClusterSticky(turn.state.pools.get(pool)),
  );
  names.seen = { addresses, atMs: input.atMs };
  onVmQuestions(turn, names, input.questions ?? []);
  names.dueAtMs = turn.env.nowMs;
}

/**
 * Removes an address's binding to its sticky name, on an operator's request. If a container still uses the address,
 * that container's node restores the binding.
 */
function onDropName(turn: Turn, input: Extract<Input, { type: 'dropName' }>): void {
  const { names } = sliceOf(turn.state, 'names');
  if (!names?.bindings.has(keyOf(input))) return;
  names.dueAtMs = turn.env.nowMs;
  publishBindings(turn, names, [nextBinding(names, input, addressUseWithoutName(turn))]);
}

/** Does the due work on sticky names. It runs in every reducer step, after the other modules have handled the input. */
export function advanceNames(turn: Turn, input: Input): void {
  const { state, env } = turn;
  if (input.type === 'start') loadStoredNameTable(turn, input.names);
  syncNameTableWithPools(turn);
  const { names } = sliceOf(state, 'names');
  if (names === undefined) return;
  if (input.type === 'namesSeen') onNamesSeen(turn, input);
  if (input.type === 'dropName') onDropName(turn, input);
  if (isDemand(input)) onStickyAddressWanted(turn, demandOf(input));
  if (isOpenReport(input)) onSpaceArrived(turn, input);
  // Check the bindings after each write, because this node may have gained addresses, or learned what it owns.
  const mayOwnershipDiffer = input.type === 'persisted';
  const isCompareDue = env.nowMs >= names.compareAtMs;
  if (mayOwnershipDiffer || isCompareDue || env.nowMs >= names.dueAtMs)
    reconcileBindings(turn, names);
  retryAwaitedAddresses(turn, names);
  advanceVmLookups(turn, names);
  if (!isCompareDue) return;
  names.compareAtMs = env.nowMs + state.tuning.syncMs;
  names.sentAtMs.clear();
  const peers = [...state.peers].filter(([, { connected }]) => connected);
  const [peer] = peers[Math.floor(env.random() * peers.length)] ?? [];
  if (peer !== undefined) compareNameTables(turn, peer);
}

function reconcileBindings(turn: Turn, names: NameState): void {
  names.dueAtMs = Number.POSITIVE_INFINITY;
  const bindings = correctedBindings(turn, names);
  if (bindings !== undefined) names.seenAtMs = names.seen?.atMs ?? 0;
  for (const binding of bindings ?? []) {
    // Once a container here has claimed the address, stop awaiting it, so that it can move as soon as it is released.
    const isClaimed = binding.sinceMs !== names.bindings.get(keyOf(binding))?.sinceMs;
    if (isClaimed) names.awaited.delete(keyOf(binding));
  }
  publishBindings(turn, names, bindings ?? []);
}

/** The earliest time at which `advanceNames` has work. */
export function namesWakeMs({ names }: NodeState): number {
  if (names === undefined) return Number.POSITIVE_INFINITY;
  let atMs = Math.min(names.dueAtMs, names.compareAtMs);
  for (const { askAtMs, untilMs } of names.awaited.values())
    atMs = Math.min(atMs, askAtMs, untilMs);
  for (const { askAtMs } of names.lookups?.values() ?? []) atMs = Math.min(atMs, askAtMs);
  return atMs;
}

// A node writes the sticky name bindings of the addresses that it owns, wherever its table of names disagrees with its
// run directory.

type AddressUse = Pick<NameBinding, 'key' | 'sinceMs' | 'releasedAtMs'>;

/** Builds the next version of an address's binding to a sticky name. */
function nextBinding({ bindings, pools }: NameState, piece: Piece, use: AddressUse): NameBinding {
  const { key, sinceMs, releasedAtMs } = use;
  const version = (bindings.get(keyOf(piece))?.version ?? baseVersion(pools?.get(piece.pool))) + 1;
  const released = releasedAtMs === undefined ? {} : { releasedAtMs };
  return { pool: piece.pool, prefix: piece.prefix, version, key, sinceMs, ...released };
}

/** Returns the fields that detach an address from its sticky name from now on. */
function addressUseWithoutName(turn: Turn): AddressUse {
  return { key: '', sinceMs: wallClockMs(turn), releasedAtMs: wallClockMs(turn) };
}

/**
 * Returns new sticky name bindings for this node's addresses where the table disagrees with the run directory.
 * Undefined while the node does not know what it owns, or its run directory is lost.
 */
function correctedBindings(turn: Turn, names: NameState): readonly NameBinding[] | undefined {
  if (names.seen === undefined || !mayOpenBlocks(turn.state) || turn.state.quarantined)
    return undefined;
  const observed = new Map(names.seen.addresses.map((each) => [keyOf(each), each]));
  const all = new Map<string, Piece>(observed);
  for (const [key, binding] of names.bindings)
    if (binding.releasedAtMs === undefined || names.kept.has(key)) all.set(key, binding);
  return [...all].flatMap(([key, piece]) => {
    const holding = ownHolding(turn, piece);
    const current = names.bindings.get(key);
    if (holding?.use === 'resting') return holdDownBinding(names, current);
    if (holding === undefined && !isHandedOver(turn, piece)) return [];
    const use = correctedAddressUse(turn, current, observed.get(key));
    return use === undefined ? [] : [nextBinding(names, piece, use)];
  });
}

function ownHolding({ state, env }: Turn, { pool, prefix }: Piece): Holding | undefined {
  const viewEntry = env.replica.view.lookup(pool, prefix);
  if (viewEntry?.owner !== state.member || viewEntry.disputed) return undefined;
  return containing(estateOf(state).holdings, pool, prefixOf(prefix));
}

/**
 * True if this node has granted the address in a handover, which it does as soon as the container ends. It keeps
 * writing the address's sticky name binding until the target accepts the grant.
 */
function isHandedOver({ state, env }: Turn, { pool, prefix }: Piece): boolean {
  const isGranted = estateOf(state).outbox.some(
    ({ promisedTo, record: { body } }) =>
      promisedTo && body.pool === pool && body.prefix === prefix,
  );
  return isGranted && env.replica.view.lookup(pool, prefix)?.owner === state.member;
}

/**
 * Marks a sticky name's binding as in hold-down. The address may still be in use on the forgotten node, so its sticky
 * time does not run.
 */
function holdDownBinding(
  names: NameState,
  current: NameBinding | undefined,
): readonly NameBinding[] {
  if (current === undefined || current.key === '' || current.isHeldDown) return [];
  const { key, sinceMs } = current;
  return [{ ...nextBinding(names, current, { key, sinceMs }), isHeldDown: true }];
}

function correctedAddressUse(
  turn: Turn,
  current: NameBinding | undefined,
  observed: ObservedBinding | undefined,
): AddressUse | undefined {
  const isInUse = current !== undefined && current.releasedAtMs === undefined;
  if (observed !== undefined && observed.releasedAtMs === undefined) {
    if (observed.key === '')
      return (current?.key ?? '') === '' ? undefined : addressUseWithoutName(turn);
    return isInUse && current.key === observed.key && current.sinceMs === observed.sinceMs
      ? undefined
      : observed;
  }
  // The run directory may still show an earlier container, from before the address moved to another node and back. Use
  // its entry only if it is at least as new as the binding.
  const isLatest = observed !== undefined && observed.sinceMs >= (current?.sinceMs ?? 0);
  if (isLatest && (observed.releasedAtMs ?? 0) > (current?.releasedAtMs ?? -1)) return observed;
  // If the binding shows the address as in use, mark it as released now. The run directory has no trace of the
  // container, because the machine rebooted or this node inherited the address.
  return isInUse ? { ...current, releasedAtMs: wallClockMs(turn) } : undefined;
}
