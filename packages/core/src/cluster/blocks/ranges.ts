/**
 * A host's ranges: its open blocks in pools with `subnet=block`. A bridge keeps a range's gateway after its last
 * container has stopped, so an empty range is still in use.
 *
 * Guarantee: only an operator ends a range. No timer, cordon or request of another member does, and a range that is
 * late, wiped or in doubt is still one.
 */
import { prefixOf } from '../../address/index.ts';
import type { Cidr } from '../../address/types.ts';
import { bookPool, usableCount } from '../../book/index.ts';
import { ofUse } from '../../estate/index.ts';
import { namedRangesIn } from '../../pool/namedRanges.ts';
import { hasHostRanges } from '../../pool/pool.ts';
import type { Pool } from '../../pool/types.ts';
import type { Piece } from '../contract/index.ts';
import {
  type BlockPhase,
  blockKey,
  estateOf,
  fencedPrefixes,
  isBeingRemoved,
  isOutsideZone,
  type NodeState,
} from '../state/index.ts';

/** True if this node is a host, and the pool gives hosts ranges. */
export function keepsRanges(state: NodeState, pool: Pool): boolean {
  return state.namedRanges !== undefined && hasHostRanges(pool);
}

/** True if this node takes whole blocks of the pool as its ranges, as a host or as a peer. */
export function takesRanges(state: NodeState, pool: Pool): boolean {
  return state.offline?.chosen !== undefined || keepsRanges(state, pool);
}

/** Each step asks about every block, and a host may name hundreds. Pools and the list of names are immutable. */
const namedRangesCache = new WeakMap<readonly Cidr[], WeakMap<Pool, ReadonlySet<Cidr>>>();
const noRanges: ReadonlySet<Cidr> = new Set();

/** The ranges of the pool that the host's configuration names. */
export function namedRangesOf({ namedRanges }: NodeState, pool: Pool): ReadonlySet<Cidr> {
  if (!namedRanges?.length) return noRanges;
  return namedRangesCache
    .getOrInsertComputed(namedRanges, () => new WeakMap())
    .getOrInsertComputed(pool, () => new Set(namedRangesIn(pool, namedRanges)));
}

/** True if the host's configuration names ranges of the block's pool, and this block is not among them. */
export function isUnnamedRange(state: NodeState, { pool: name, prefix }: Piece): boolean {
  const pool = state.pools.get(name);
  const named = pool ? namedRangesOf(state, pool) : noRanges;
  return named.size > 0 && !named.has(prefix);
}

/** The named ranges of the pool that are not in this host's run directory. */
export function missingRanges(state: NodeState, pool: Pool): readonly Cidr[] {
  return [...namedRangesOf(state, pool)].filter(
    (prefix) => !state.blocks.has(blockKey(pool.name, prefix)),
  );
}

/**
 * True for a range that stays open even while it is empty. A block without a usable address is none: it is static,
 * excluded or fenced. Nor is a block that an operator has told the host to give up.
 */
export function isKeptRange(state: NodeState, block: Piece): boolean {
  const pool = state.pools.get(block.pool);
  if (pool === undefined || !keepsRanges(state, pool)) return false;
  if (isBeingRemoved(state) || isOutsideZone(state, pool.name)) return false;
  if (isUnnamedRange(state, block)) return false;
  if ((state.blocks.get(blockKey(pool.name, block.prefix))?.usable ?? 0) > 0) return true;
  // A named range stays while it is fenced, or the host would request it again at once.
  const isNamed = namedRangesOf(state, pool).has(block.prefix);
  return isNamed && usableCount(bookPool(pool), prefixOf(block.prefix), []) > 0;
}

/** The ranges of the pool that containers can use now, or in a moment. */
export function openRangesOf(state: NodeState, { name }: Pool): readonly Cidr[] {
  return [...state.blocks.values()]
    .filter(({ pool, phase }) => pool === name && (phase === 'open' || phase === 'opening'))
    .filter((block) => isKeptRange(state, block))
    .map(({ prefix }) => prefix);
}

/** True for a range that the host opens again if it closes. */
export function mustStayOpen(state: NodeState, block: Piece): boolean {
  return !state.isLeaving && isKeptRange(state, block);
}

/** A wiped block has the phase `withdrawing`, and one in doubt `closed`. */
const closedRangePhases: ReadonlySet<BlockPhase> = new Set(['late', 'withdrawing', 'closed']);

/**
 * The ranges of the pool that the register has, but containers cannot use now. While there is one, the host must
 * neither open nor request another, because it would keep both.
 */
export function closedRangesOf(state: NodeState, pool: Pool): readonly Cidr[] {
  if (!keepsRanges(state, pool) || state.isLeaving) return [];
  return ofUse(estateOf(state).holdings, pool.name, 'committed')
    .map(({ prefix }) => prefix)
    .filter((prefix) => {
      const block = state.blocks.get(blockKey(pool.name, prefix));
      return (
        block === undefined || (closedRangePhases.has(block.phase) && isKeptRange(state, block))
      );
    });
}

/**
 * This host's ranges in all pools, for others to list. They come from the register, so a restart does not change them. A
 * range that the pool now excludes counts while it has a live address, or its gateway is on a bridge.
 */
export function ownRanges(state: NodeState): readonly Piece[] {
  return [...state.pools.values()]
    .filter((pool) => keepsRanges(state, pool))
    .flatMap((pool) => rangesIn(state, pool).map((prefix) => ({ pool: pool.name, prefix })));
}

/** The part of `ownRanges` that lies in one pool in which this host keeps ranges. */
export function rangesIn(state: NodeState, pool: Pool): readonly Cidr[] {
  return ofUse(estateOf(state).holdings, pool.name, 'committed')
    .map(({ prefix }) => prefix)
    .filter((prefix) => isListedRange(state, pool, prefix));
}

/** True if a range has a live address, or a bridge of this host has its gateway. */
export function isRangeInUse({ held, blocks }: NodeState, { pool, prefix }: Piece): boolean {
  const key = blockKey(pool, prefix);
  return held.has(key) || (blocks.get(key)?.used ?? 0) > 0;
}

function isListedRange(state: NodeState, pool: Pool, prefix: Cidr): boolean {
  const isInUse = isRangeInUse(state, { pool: pool.name, prefix });
  const { exclude: _, disabled: __, ...unrestricted } = pool;
  const layout = bookPool(isInUse ? unrestricted : pool);
  return usableCount(layout, prefixOf(prefix), fencedPrefixes(state, pool.name)) > 0;
}
