/** The inputs and timers of the table. A node without a pool that follows names has no table, and sends nothing. */
import type { Input, NameBinding } from '../contract/index.ts';
import { type Names, type NodeState, sliceOf, type Turn } from '../state/index.ts';
import { awaitedDue, onNameWanted, onSpaceArrived } from './awaited.ts';
import { corrections, rebound, unnamed } from './own.ts';
import { compareNames, publish } from './spread.ts';
import { isFollowing, keyOf, merge, refresh } from './table.ts';

/** Creates, prunes or removes the table after the pools have changed. */
function followPools(turn: Turn): void {
  const { state, env } = turn;
  const slice = sliceOf(state, 'names');
  if (slice.names?.pools === state.pools) return;
  if (![...state.pools.values()].some(isFollowing)) {
    if (slice.names === undefined) return;
    delete slice.names;
    turn.effects.push({ type: 'event', event: { type: 'names' } });
    return;
  }
  slice.names ??= noNames();
  const { names } = slice;
  for (const [key, { pool }] of names.bindings)
    if (!isFollowing(state.pools.get(pool))) names.bindings.delete(key);
  names.pools = state.pools;
  names.dueAtMs = env.nowMs;
  names.compareAtMs = env.nowMs + state.tuning.syncMs;
  refresh(turn, names, true);
  compareNames(turn);
}

function noNames(): Names {
  return {
    bindings: new Map(),
    kept: new Map(),
    seen: undefined,
    seenAtMs: 0,
    awaited: new Map(),
    shortages: new Map(),
    pools: undefined,
    dueAtMs: 0,
    compareAtMs: 0,
    sentAtMs: new Map(),
  };
}

/** Takes the table that an earlier start stored. */
function startNames(turn: Turn, stored: readonly NameBinding[] = []): void {
  if (stored.length === 0) return;
  const names = noNames();
  merge(names, stored);
  sliceOf(turn.state, 'names').names = names;
}

/** The run directory has changed. */
function onNamesSeen(turn: Turn, input: Extract<Input, { type: 'namesSeen' }>): void {
  const { names } = sliceOf(turn.state, 'names');
  if (names === undefined) return;
  const addresses = input.addresses.filter(({ pool }) => isFollowing(turn.state.pools.get(pool)));
  names.seen = { addresses, atMs: input.atMs };
  names.dueAtMs = turn.env.nowMs;
}

/** An operator frees an address of its name. If a container still uses it, its node binds it again. */
function onDropName(turn: Turn, input: Extract<Input, { type: 'dropName' }>): void {
  const { names } = sliceOf(turn.state, 'names');
  if (!names?.bindings.has(keyOf(input))) return;
  names.dueAtMs = turn.env.nowMs;
  publish(turn, names, [rebound(names, input, unnamed(turn))]);
}

/** Called in every step, after the other modules have seen its input. */
export function namesDue(turn: Turn, input: Input): void {
  const { state, env } = turn;
  if (input.type === 'start') startNames(turn, input.names);
  followPools(turn);
  const { names } = sliceOf(state, 'names');
  if (names === undefined) return;
  if (input.type === 'namesSeen') onNamesSeen(turn, input);
  if (input.type === 'dropName') onDropName(turn, input);
  if (input.type === 'wanted') onNameWanted(turn, input);
  if (input.type === 'published') onSpaceArrived(turn, input);
  // After a write, this node may have gained addresses, or learned what it owns.
  const isOwnedChanged = input.type === 'persisted';
  const isCompared = env.nowMs >= names.compareAtMs;
  if (isOwnedChanged || isCompared || env.nowMs >= names.dueAtMs) correct(turn, names);
  awaitedDue(turn, names);
  if (!isCompared) return;
  names.compareAtMs = env.nowMs + state.tuning.syncMs;
  names.sentAtMs.clear();
  const peers = [...state.peers].filter(([, { connected }]) => connected);
  const [peer] = peers[Math.floor(env.random() * peers.length)] ?? [];
  if (peer !== undefined) compareNames(turn, peer);
}

function correct(turn: Turn, names: Names): void {
  names.dueAtMs = Number.POSITIVE_INFINITY;
  const bindings = corrections(turn, names);
  if (bindings !== undefined) names.seenAtMs = names.seen?.atMs ?? 0;
  for (const binding of bindings ?? []) {
    // A container got it here, so it may move on as soon as it is released.
    const isClaimed = binding.sinceMs !== names.bindings.get(keyOf(binding))?.sinceMs;
    if (isClaimed) names.awaited.delete(keyOf(binding));
  }
  publish(turn, names, bindings ?? []);
}

/** The earliest time at which `namesDue` has work. */
export function namesWakeMs({ names }: NodeState): number {
  if (names === undefined) return Number.POSITIVE_INFINITY;
  let atMs = Math.min(names.dueAtMs, names.compareAtMs);
  for (const { askAtMs, untilMs } of names.awaited.values())
    atMs = Math.min(atMs, askAtMs, untilMs);
  return atMs;
}
