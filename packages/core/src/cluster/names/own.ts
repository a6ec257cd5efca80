/** The bindings that a node writes: those of the addresses that it owns, wherever the table disagrees with its run directory. */
import { prefixOf } from '../../address/index.ts';
import type { SeenName } from '../../claims/agent/seenNames.ts';
import { containing, type Holding } from '../../estate/index.ts';
import type { NameBinding, Piece } from '../contract/index.ts';
import { estateOf, mayOpen, type Names, type Turn } from '../state/index.ts';
import { keyOf, wallOf } from './table.ts';

type Use = Pick<NameBinding, 'key' | 'sinceMs' | 'releasedAtMs'>;

/** The next binding of an address. */
export function rebound({ bindings }: Names, at: Piece, use: Use): NameBinding {
  const { key, sinceMs, releasedAtMs } = use;
  const version = (bindings.get(keyOf(at))?.version ?? 0) + 1;
  const released = releasedAtMs === undefined ? {} : { releasedAtMs };
  return { pool: at.pool, prefix: at.prefix, version, key, sinceMs, ...released };
}

/** No name has the address from now on. */
export function unnamed(turn: Turn): Use {
  return { key: '', sinceMs: wallOf(turn), releasedAtMs: wallOf(turn) };
}

/** Undefined while this node cannot tell: it does not know what it owns, or its run directory was lost. */
export function corrections(turn: Turn, names: Names): readonly NameBinding[] | undefined {
  if (names.seen === undefined || !mayOpen(turn.state) || turn.state.quarantined) return undefined;
  const seen = new Map(names.seen.addresses.map((each) => [keyOf(each), each]));
  const all = new Map<string, Piece>(seen);
  for (const [key, binding] of names.bindings)
    if (binding.releasedAtMs === undefined || names.kept.has(key)) all.set(key, binding);
  return [...all].flatMap(([key, at]) => {
    const holding = ownHolding(turn, at);
    const known = names.bindings.get(key);
    if (holding?.use === 'resting') return heldDown(names, known);
    const use = holding && correction(turn, known, seen.get(key));
    return use === undefined ? [] : [rebound(names, at, use)];
  });
}

function ownHolding({ state, env }: Turn, { pool, prefix }: Piece): Holding | undefined {
  const owned = env.replica.view.lookup(pool, prefix);
  if (owned?.owner !== state.member || owned.disputed) return undefined;
  return containing(estateOf(state).holdings, pool, prefixOf(prefix));
}

/** An address in its hold-down may still be in use on the forgotten node, so the time of its name does not run. */
function heldDown(names: Names, known: NameBinding | undefined): readonly NameBinding[] {
  if (known === undefined || known.key === '' || known.isHeldDown) return [];
  const { key, sinceMs } = known;
  return [{ ...rebound(names, known, { key, sinceMs }), isHeldDown: true }];
}

function correction(
  turn: Turn,
  known: NameBinding | undefined,
  seen: SeenName | undefined,
): Use | undefined {
  const isInUse = known !== undefined && known.releasedAtMs === undefined;
  if (seen !== undefined && seen.releasedAtMs === undefined) {
    if (seen.key === '') return (known?.key ?? '') === '' ? undefined : unnamed(turn);
    return isInUse && known.key === seen.key && known.sinceMs === seen.sinceMs ? undefined : seen;
  }
  // Links of an earlier container may remain from before the address went to another node and came back.
  const isLatest = seen !== undefined && seen.sinceMs >= (known?.sinceMs ?? 0);
  if (isLatest && (seen.releasedAtMs ?? 0) > (known?.releasedAtMs ?? -1)) return seen;
  // The container left no trace here: the machine rebooted, or this node inherited the address.
  return isInUse ? { ...known, releasedAtMs: wallOf(turn) } : undefined;
}
