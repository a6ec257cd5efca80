/**
 * The table of bindings: a last-writer-wins map from address to name. It has one row for each address, however often
 * containers start.
 *
 * Guarantee: nodes that have received the same bindings have the same table, in any order. It never has more than
 * `maxNames` rows.
 */
import { prefixOf } from '../../address/index.ts';
import type { Cidr } from '../../address/types.ts';
import { isStickyAcrossNodes, maxNames } from '../../claims/messages/namesFile.ts';
import { sha256Hex, utf8 } from '../../crypto/index.ts';
import type { Pool } from '../../pool/types.ts';
import type { NameBinding, Piece } from '../contract/index.ts';
import { blockKey, type NameState, type NodeState, type Turn } from '../state/index.ts';

/** True for a pool whose sticky addresses follow their names from node to node. */
export function isClusterSticky(pool: Pool | undefined): boolean {
  return (
    pool?.stickyMs !== undefined && isStickyAcrossNodes({ ...pool, prefix: prefixOf(pool.prefix) })
  );
}

/**
 * The versions of a pool's bindings count up from this. Lower ones are from a removed pool of the same name, and a peer
 * that was off may still send them.
 */
export function baseVersion(pool: Pool | undefined): number {
  return (pool?.epoch ?? 0) * 2 ** 19;
}

/** The key of an address in the maps of `NameState`. */
export function keyOf({ pool, prefix }: Piece): string {
  return blockKey(pool, prefix);
}

/** Returns all sticky name bindings, which the shell stores and passes to the next start. */
export function bindingsOf({ names }: NodeState): readonly NameBinding[] {
  return [...(names?.bindings.values() ?? [])];
}

/** Returns the unexpired binding of an address to a sticky name, if any. */
export function stickyBindingAt(
  { names }: NodeState,
  pool: string,
  prefix: Cidr,
): NameBinding | undefined {
  return names?.kept.get(blockKey(pool, prefix));
}

/** The wall clock in whole milliseconds. If the shell passes no wall clock, no binding expires. */
export function wallClockMs({ env }: Pick<Turn, 'env'>): number {
  return Math.max(0, Math.floor(env.wallMs ?? 0));
}

function bindingText(binding: NameBinding): string {
  const { version, key, sinceMs, releasedAtMs, isHeldDown } = binding;
  return `${keyOf(binding)} ${version} ${key} ${sinceMs} ${releasedAtMs} ${isHeldDown}`;
}

/** Hashes the table of bindings, so that peers can compare their tables. */
export function hashOfNameTable({ bindings }: NameState): string {
  return sha256Hex(utf8([...bindings.values()].map(bindingText).sort().join('\n')));
}

/** Adds the sticky name bindings that are newer than those in the table, and returns them. */
export function mergeBindings(
  names: NameState,
  bindings: readonly NameBinding[],
): readonly NameBinding[] {
  const added = bindings.filter((binding) => {
    const existing = names.bindings.get(keyOf(binding));
    const versionLead = binding.version - (existing?.version ?? 0);
    const isNewer =
      existing === undefined ||
      versionLead > 0 ||
      (versionLead === 0 && bindingText(binding) > bindingText(existing));
    if (isNewer) names.bindings.set(keyOf(binding), binding);
    return isNewer;
  });
  if (names.bindings.size > maxNames) {
    const all = [...names.bindings.values()].sort(byRecency);
    for (const binding of all.slice(maxNames)) names.bindings.delete(keyOf(binding));
  }
  return added.filter((binding) => names.bindings.get(keyOf(binding)) === binding);
}

/** Orders bindings: addresses in use come first, followed by the most recently released ones. */
function byRecency(one: NameBinding, other: NameBinding): number {
  const lastUsedMs = ({ releasedAtMs = Number.MAX_SAFE_INTEGER }: NameBinding): number =>
    releasedAtMs;
  return lastUsedMs(other) - lastUsedMs(one) || (keyOf(one) < keyOf(other) ? -1 : 1);
}

/** When a name loses a released address, by the wall clock. */
export function expiresAtMs({ pools }: NodeState, { pool, releasedAtMs }: NameBinding): number {
  if (releasedAtMs === undefined) return Number.POSITIVE_INFINITY;
  return releasedAtMs + (pools.get(pool)?.stickyMs ?? 0);
}

/**
 * The sticky name bindings that have not expired. Of two addresses for one name, that of the container that started
 * last counts.
 */
function activeBindings(turn: Turn, names: NameState): ReadonlyMap<string, NameBinding> {
  const byName = new Map<string, NameBinding>();
  for (const binding of names.bindings.values()) {
    if (binding.key === '' || expiresAtMs(turn.state, binding) <= wallClockMs(turn)) continue;
    const name = `${binding.pool} ${binding.key}`;
    const other = byName.get(name) ?? binding;
    const leadMs = binding.sinceMs - other.sinceMs;
    if (leadMs > 0 || (leadMs === 0 && binding.prefix <= other.prefix)) byName.set(name, binding);
  }
  const active = [...byName.values()].map((binding) => [keyOf(binding), binding] as const);
  return new Map(active.filter(([key]) => names.awaited.get(key)?.isLastResort !== true));
}

/** Recomputes which sticky name bindings have not expired, and tells the shell if anything changed. */
export function refreshBindings(turn: Turn, names: NameState, isTableChanged: boolean): void {
  const active = activeBindings(turn, names);
  const isSame =
    active.size === names.kept.size &&
    [...active].every(([key, one]) => names.kept.get(key) === one);
  if (!isSame) names.kept = active;
  if (!isSame || isTableChanged) turn.effects.push({ type: 'event', event: { type: 'names' } });
  for (const binding of active.values()) {
    const leftMs = expiresAtMs(turn.state, binding) - wallClockMs(turn);
    names.dueAtMs = Math.min(names.dueAtMs, turn.env.nowMs + leftMs);
  }
}
