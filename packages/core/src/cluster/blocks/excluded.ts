/** What it means for blocks that a pool excludes some of its addresses. Who has one of them keeps it. */
import { prefixOf } from '../../address/index.ts';
import type { Prefix } from '../../address/types.ts';
import { bookPool, usableCount } from '../../book/index.ts';
import { type Estate, without } from '../../estate/index.ts';
import type { Input } from '../contract/index.ts';
import { type NodeState, type Turn, unusableIn } from '../state/index.ts';
import { noteHeld } from './held.ts';
import { shut } from './shut.ts';
import { withoutUnusable } from './usable.ts';
import { writable } from './writable.ts';

type Pools = NodeState['pools'];
type Holdings = Estate['holdings'];
type Exclusions = Pick<NodeState, 'pools' | 'withheld'>;

/** Pools, and holdings, are never changed, and are asked about at every turn. */
const wholes = new WeakMap<Pools, readonly (readonly [string, Prefix])[]>();
const usable = new WeakMap<Holdings, Exclusions & { readonly holdings: Holdings }>();

/**
 * The estate without the blocks that a pool excludes whole. Nobody could use them, so they are neither opened nor given
 * to who needs space. They stay with their owner, for whenever they are excluded no more. The same holds for blocks that are
 * withheld whole: a recipient might not know of the machines that use them.
 */
export function withoutForbidden({ pools, withheld }: Exclusions, estate: Estate): Estate {
  const excluded = wholes.get(pools) ?? excludedWhole(pools);
  wholes.set(pools, excluded);
  if (excluded.length === 0 && withheld === undefined) return estate;
  const known = usable.get(estate.holdings);
  if (known?.pools === pools && known.withheld === withheld)
    return { ...estate, holdings: known.holdings };
  const holdings = [...excluded, ...withheldWhole(pools, withheld)].reduce<Holdings>(
    (left, [pool, prefix]) => without(left, pool, prefix),
    estate.holdings,
  );
  usable.set(estate.holdings, { pools, ...(withheld && { withheld }), holdings });
  return { ...estate, holdings };
}

/** The same, and without the blocks that serve only requested addresses, or none. */
export function withoutExcluded(state: Exclusions, estate: Estate): Estate {
  return withoutUnusable(state, withoutForbidden(state, estate));
}

function excludedWhole(pools: Pools): readonly (readonly [string, Prefix])[] {
  return [...pools.values()].flatMap(({ name, blockLength, exclude = [] }) =>
    exclude
      .map(prefixOf)
      .filter(({ length }) => length <= blockLength)
      .map((prefix) => [name, prefix] as const),
  );
}

function withheldWhole(
  pools: Pools,
  withheld: NodeState['withheld'],
): readonly (readonly [string, Prefix])[] {
  return [...pools.values()].flatMap(({ name, blockLength }) =>
    (withheld?.get(name) ?? [])
      .filter(({ length }) => length <= blockLength)
      .map((prefix) => [name, prefix] as const),
  );
}

/** Records which addresses of a pool other machines use, so that they no longer count as free. */
export function onWithheld(
  turn: Turn,
  { pool, prefixes, held = [] }: Extract<Input, { type: 'withheld' }>,
): void {
  const withheld = new Map(turn.state.withheld);
  if (prefixes.length === 0) withheld.delete(pool);
  else withheld.set(pool, prefixes.map(prefixOf));
  writable(turn.state).withheld = withheld;
  noteHeld(turn, pool, held);
  recount(turn);
}

/**
 * Counts anew what containers may have in each block: pools exclude other addresses now, or have another gateway. A pool that lost
 * its addresses to another one, because whoever added the two lied, gives out nothing more.
 */
export function recount(turn: Turn): void {
  const { state } = turn;
  for (const block of writable(state).blocks.values()) {
    const pool = state.pools.get(block.pool);
    // One that was found is not judged yet, and offers nothing.
    if (block.phase === 'found') continue;
    if (pool === undefined) {
      shut(turn, 'doubt', block.pool, block.prefix);
      continue;
    }
    block.usable = usableCount(
      bookPool(pool),
      prefixOf(block.prefix),
      unusableIn(state, pool.name),
    );
  }
}
