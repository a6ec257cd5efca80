/**
 * How the bindings of addresses to sticky names reach all nodes. The writer sends each one to its peers, which forward
 * it in a large cluster. On each new connection, and to one peer per `syncMs`, a node sends the hash of its table; a
 * peer with another hash replies with its whole table.
 */
import { bitsOf, covers, prefixOf } from '../../address/index.ts';
import type { MemberId } from '../../crypto/types.ts';
import type { Message, NameBinding } from '../contract/index.ts';
import { isLargeCluster, type NameState, send, sliceOf, type Turn } from '../state/index.ts';
import {
  baseVersion,
  hashOfNameTable,
  isClusterSticky,
  keyOf,
  mergeBindings,
  refreshBindings,
  wallClockMs,
} from './table.ts';

/**
 * The shortest time between two transfers of the whole table of sticky names to one peer, in milliseconds. A node also
 * checks received bindings against its own addresses within this time.
 */
const tableSendIntervalMs = 1_000;

function broadcast(turn: Turn, message: Message, except?: MemberId): void {
  for (const [member, { connected }] of turn.state.peers)
    if (connected && member !== except) send(turn, member, message);
}

/** Adds the sticky name bindings that this node wrote to its table, and sends them to its peers. */
export function publishBindings(
  turn: Turn,
  names: NameState,
  bindings: readonly NameBinding[],
): void {
  const added = mergeBindings(names, bindings);
  if (added.length > 0) broadcast(turn, { type: 'names', bindings: added });
  refreshBindings(turn, names, added.length > 0);
}

/** Asks one peer, or all, for their table of sticky names if it differs. */
export function compareNameTables(turn: Turn, member?: MemberId): void {
  const { names } = sliceOf(turn.state, 'names');
  if (names === undefined) return;
  const message: Message = { type: 'names', bindings: [], hash: hashOfNameTable(names) };
  if (member === undefined) broadcast(turn, message);
  else send(turn, member, message);
}

/**
 * True if a binding is for a single address of a pool whose addresses follow names, and has a plausible version. Honest
 * versions count up from `baseVersion`. The limit on versions grows with the clock, so a Byzantine member cannot write a version
 * that the owner is unable to exceed.
 */
function isAcceptableBinding(turn: Turn, binding: NameBinding): boolean {
  const pool = turn.state.pools.get(binding.pool);
  if (pool === undefined || !isClusterSticky(pool)) return false;
  if (binding.version <= baseVersion(pool)) return false;
  if (binding.version > Math.max(wallClockMs(turn), 2 ** 32)) return false;
  const address = prefixOf(binding.prefix);
  return address.length === bitsOf(address.family) && covers(prefixOf(pool.prefix), address);
}

/** Handles a peer's `names` message, which carries sticky name bindings or the hash of its table. */
export function onNamesMessage(
  turn: Turn,
  from: MemberId,
  { bindings, hash }: Extract<Message, { type: 'names' }>,
): void {
  const { state, env } = turn;
  const { names } = sliceOf(state, 'names');
  if (names === undefined) return;
  const acceptable = bindings.filter((binding) => isAcceptableBinding(turn, binding));
  const added = mergeBindings(names, acceptable);
  if (added.length > 0) {
    if (isLargeCluster(state)) broadcast(turn, { type: 'names', bindings: added }, from);
    names.dueAtMs = Math.min(names.dueAtMs, env.nowMs + tableSendIntervalMs);
    refreshBindings(turn, names, true);
    for (const binding of added) {
      const awaited = names.awaited.get(keyOf(binding));
      if (awaited && binding.releasedAtMs !== undefined) awaited.askAtMs = env.nowMs;
    }
  }
  if (hash === undefined || names.bindings.size === 0) return;
  const sentAtMs = names.sentAtMs.get(from) ?? Number.NEGATIVE_INFINITY;
  if (env.nowMs - sentAtMs < tableSendIntervalMs || hash === hashOfNameTable(names)) return;
  names.sentAtMs.set(from, env.nowMs);
  send(turn, from, { type: 'names', bindings: [...names.bindings.values()] });
}
