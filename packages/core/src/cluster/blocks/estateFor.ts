/** Which part of its estate a node may use for each purpose. No purpose includes space whose ownership is in doubt. */
import { enclosingPrefix, overlaps, prefixOf } from '../../address/index.ts';
import type { Prefix } from '../../address/types.ts';
import { bookPool, usableCount } from '../../book/index.ts';
import { containing, type Estate, ofUse, without } from '../../estate/index.ts';
import type { OwnershipView } from '../../ownership/types.ts';
import type { Pool } from '../../pool/types.ts';
import type { Env } from '../contract/index.ts';
import { estateOf, type NodeState, stateOf } from '../state/index.ts';
import { isContradicted } from './disputes.ts';
import { capacityOf } from './usable.ts';

type Holdings = Estate['holdings'];

/**
 * Removes some space from holdings. A filter returns the same array if it removes nothing, so that the caches of later
 * filters still apply.
 */
type Filter = (holdings: Holdings, state: NodeState, view: OwnershipView) => Holdings;

/** Filters out blocks with an address that is live on this host without a claim. */
const held = removing(
  (state) => stateOf(state).held,
  (state) => [...stateOf(state).held.values()].map(({ pool, prefix }) => [pool, prefixOf(prefix)]),
);

/**
 * Filters out blocks that a pool excludes entirely. No container could use them, so they stay with their owner until
 * the exclusion ends. The same holds for blocks that are withheld entirely: a recipient might not know of the machines
 * that use them.
 */
const forbidden = removing(
  (state) => state.withheld,
  ({ pools, withheld }) =>
    [...pools.values()].flatMap(({ name, blockLength, exclude = [] }) =>
      [...exclude.map(prefixOf), ...(withheld?.get(name) ?? [])]
        .filter(({ length }) => length <= blockLength)
        .map((prefix) => [name, prefix] as const),
    ),
);

/** Filters out blocks that have left a draining node before the end of their cooldown. */
const cooling = removing(
  (state) => stateOf(state).cooldowns,
  (state) =>
    [...(stateOf(state).cooldowns?.values() ?? [])].map(({ pool, prefix }) => [
      pool,
      prefixOf(prefix),
    ]),
);

/** Filters out blocks in which no address is allocated automatically. */
const unusable = removing(
  (state) => state.pools,
  ({ pools }) =>
    [...pools.values()].flatMap((pool) =>
      capacityOf(pool).unusable.map((prefix) => [pool.name, prefix] as const),
    ),
);

/** Filters out single-address reserve blocks that are kept for a sticky name. */
const withoutSticky = removing(
  (state) => state.names?.kept,
  ({ names }, holdings) => {
    const reserve = holdings.filter(({ use }) => use === 'reserve');
    return [...(names?.kept.values() ?? [])]
      .map(({ pool, prefix }) => [pool, prefixOf(prefix)] as const)
      .filter(([pool, address]) => containing(reserve, pool, address));
  },
);

/**
 * Filters out blocks in which old containers still hold every address after a migration. Waiting nodes would pass such
 * a block back and forth. During a migration, fenced blocks are granted, because a node needs a block to become ready.
 */
const fenced = removing(
  (state) => state.fences,
  ({ pools, fences }, holdings) =>
    [...pools.values()].flatMap((pool) => {
      const fence = fences?.get(pool.name);
      if (fence?.state !== 'ended') return [];
      const reserve = ofUse(holdings, pool.name, 'reserve').map(({ prefix }) => prefixOf(prefix));
      const taken = fence.fenced.filter((each) => reserve.some((own) => overlaps(own, each)));
      return blocksFilledBy(pool, taken).map((prefix) => [pool.name, prefix] as const);
    }),
);

/** The prefixes whose blocks have no usable address outside `taken`. */
function blocksFilledBy(pool: Pool, taken: readonly Prefix[]): readonly Prefix[] {
  const book = bookPool(pool);
  const whole = taken.filter(({ length }) => length <= pool.blockLength);
  const partial = new Map<bigint, { block: Prefix; parts: Prefix[] }>();
  for (const part of taken.filter(({ length }) => length > pool.blockLength)) {
    const block = enclosingPrefix(part, pool.blockLength);
    partial.set(block.value, { block, parts: [...(partial.get(block.value)?.parts ?? []), part] });
  }
  const filled = [...partial.values()].filter(
    ({ block, parts }) => usableCount(book, block, parts) === 0,
  );
  return [...whole, ...filled.map(({ block }) => block)];
}

type Purpose =
  | 'own'
  | 'openNamed'
  | 'open'
  | 'transfer'
  | 'transferCooled'
  | 'grantSoon'
  | 'grantNamed'
  | 'count'
  | 'grant';

/** For each purpose, the filters that remove the space which may not be used for it. */
const leftOut: Readonly<Record<Purpose, readonly Filter[]>> = {
  /** The space that this node may treat as its own. */
  own: [uncertain],
  /** The space that this node may open for a requested address. */
  openNamed: [uncertain, forbidden],
  /** The space that this node may open for any container. */
  open: [uncertain, forbidden, unusable, withoutSticky, cooling],
  /** The space that this node may pass on even if containers cannot use it, as it does when it leaves. */
  transfer: [held, uncertain, unpublished],
  /** The same, for a recipient that cannot be told of cooldowns. */
  transferCooled: [held, uncertain, unpublished, cooling],
  /** The space that this node may grant to a member that requests a specific block. */
  grantNamed: [held, uncertain, unpublished, forbidden],
  /** The space that this node counts when it reports its free addresses. This includes sticky addresses. */
  count: [held, uncertain, unpublished, forbidden, unusable],
  /** The space that this node may grant to a member that requests any free space. */
  grant: [held, uncertain, unpublished, forbidden, unusable, fenced, withoutSticky, cooling],
  /** The same, once the cooldowns have ended. */
  grantSoon: [held, uncertain, unpublished, forbidden, unusable, fenced, withoutSticky],
};

/** The part of an estate that may be used for a purpose. The default is the estate that the register decided last. */
export function estateFor(
  { state, env }: { readonly state: NodeState; readonly env: Pick<Env, 'replica'> },
  purpose: Purpose,
  estate: Estate = estateOf(state),
): Estate {
  let { holdings } = estate;
  for (const filter of leftOut[purpose]) holdings = filter(holdings, state, env.replica.view);
  return holdings === estate.holdings ? estate : { ...estate, holdings };
}

/**
 * For the simulator's checkers: the part of an estate that the pools allow for requested or automatic allocation, even
 * if its ownership is in doubt.
 */
export function allowedFor(
  addresses: 'requested' | 'automatic',
  state: NodeState,
  estate: Estate,
): Estate {
  const holdings = forbidden(estate.holdings, state);
  return { ...estate, holdings: addresses === 'requested' ? holdings : unusable(holdings, state) };
}

/**
 * Returns the holdings without disputed space, and without space that another member's containers use on this machine,
 * whatever pool and block size that member had.
 */
function uncertain(all: Holdings, state: NodeState, view: OwnershipView): Holdings {
  let holdings = all;
  for (const { phase, prefix } of state.blocks.values()) {
    if (phase !== 'lost') continue;
    for (const pool of state.pools.keys()) holdings = without(holdings, pool, prefixOf(prefix));
  }
  for (const dispute of view.disputes()) {
    holdings = without(holdings, dispute.pool, prefixOf(dispute.prefix));
  }
  // Space that was lost in a dispute resolution belongs to others, even if this node has not yielded it yet.
  const isLost = (each: Holdings[number]): boolean =>
    view.status(each.record) === 'fallen' || isContradicted(state, view, each);
  return holdings.some(isLost) ? holdings.filter((each) => !isLost(each)) : holdings;
}

/**
 * Filters out holdings whose record is not in the replicated set. A grant of such a holding would wait at its recipient
 * for that record, and so would all later grants. Example: this node accepted a Byzantine member's record, and crashed
 * before publishing it.
 */
function unpublished(holdings: Holdings, _state: NodeState, view: OwnershipView): Holdings {
  const published = holdings.filter(({ record }) => view.status(record) !== undefined);
  return published.length === holdings.length ? holdings : published;
}

/**
 * Creates a filter that removes the prefixes from `prefixesOf`. Most reducer steps run the filter, so it caches its
 * result until the holdings, the pools or the value of `sourceOf` are replaced.
 */
function removing(
  sourceOf: (state: NodeState) => unknown,
  prefixesOf: (state: NodeState, holdings: Holdings) => (readonly [pool: string, Prefix])[],
): (holdings: Holdings, state: NodeState) => Holdings {
  const cache = new WeakMap<Holdings, { pools: unknown; source: unknown; left: Holdings }>();
  return (holdings, state) => {
    const source = sourceOf(state);
    const cached = cache.get(holdings);
    if (cached?.pools === state.pools && cached.source === source) return cached.left;
    let left = holdings;
    for (const [pool, prefix] of prefixesOf(state, holdings)) left = without(left, pool, prefix);
    cache.set(holdings, { pools: state.pools, source, left });
    return left;
  };
}
