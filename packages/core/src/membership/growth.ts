/**
 * What an addition does to the list of pools, and what a pool keeps when it grows.
 *
 * Guarantee: containers that started before a pool grew keep a working subnet. The default gateway stays where it was, and no
 * address that an earlier subnet reserved is ever allocated: those containers would take it for their network or broadcast address.
 */
import {
  bitsOf,
  covers,
  enclosingPrefix,
  formatAddress,
  formatPrefix,
  mergePrefixes,
  prefixOf,
  sizeOf,
} from '../address/index.ts';
import type { Cidr, Prefix } from '../address/types.ts';
import { bookPool, gatewayOf, rolesIn } from '../book/subnet.ts';
import type { AdditionBody } from '../entries/types.ts';
import { badPool, checkPools, type PoolRefusal } from '../pool/pool.ts';
import type { Pool } from '../pool/types.ts';
import type { Result } from '../result.ts';

/** The pools after this addition: with one more, or with one that is wider. Refuses what would overlap, or does not fit the pool as it is. */
export function afterAddition(
  pools: readonly Pool[],
  { pool, grows }: Pick<AdditionBody, 'pool' | 'grows'>,
): Result<readonly Pool[], PoolRefusal> {
  if (grows === undefined) return checkPools([...pools, pool]);
  const now = pools.find(({ name }) => name === pool.name);
  if (now?.prefix !== grows || now.blockLength !== pool.blockLength)
    return badPool(pool.name, `it does not have the prefix ${grows}`);
  const problem = growthProblem(now, prefixOf(pool.prefix));
  if (problem !== undefined) return badPool(pool.name, problem);
  const grown = { ...now, prefix: pool.prefix, grownFrom: [...(now.grownFrom ?? []), grows] };
  return checkPools(pools.map((each) => (each === now ? grown : each)));
}

function growthProblem({ prefix, subnet }: Pool, wider: Prefix): string | undefined {
  const now = prefixOf(prefix);
  if (subnet === 'pool' && sizeOf(now) <= 2n) {
    return `${prefix} cannot grow, because an allocated address could become the network or broadcast address; add another pool instead`;
  }
  if (covers(wider, now) && wider.length < now.length) return undefined;
  const why = covers(now, wider)
    ? `a pool cannot shrink, and ${formatPrefix(wider)} is only part of ${prefix}`
    : `${formatPrefix(wider)} does not contain ${prefix}`;
  const next = formatPrefix(enclosingPrefix(now, now.length - 1));
  return `${why}; choose a prefix that contains it, such as ${next}, or add another pool`;
}

/**
 * The pool with what its earlier prefixes reserved, as `gateway` and `exclude`: plugins of every release obey these. With
 * `subnet=block` no container's subnet changes, so there is nothing to keep.
 */
export function withFormerSubnets(pool: Pool): Pool {
  const [first, ...later] = pool.grownFrom ?? [];
  if (first === undefined || pool.subnet === 'block') return pool;
  const router = gatewayOf(bookPool({ ...pool, prefix: first }));
  const pinned = router === undefined ? pool : { gateway: formatAddress(router), ...pool };
  const now = reservedBy(pinned, pool.prefix);
  const before = [reservedBy(pool, first), ...later.map((each) => reservedBy(pinned, each))];
  const { family } = prefixOf(first);
  const kept = before
    .flat()
    .filter((value) => !now.includes(value))
    .map((value) => ({ family, value, length: bitsOf(family) }));
  if (kept.length === 0) return pinned;
  const exclude = mergePrefixes([...(pool.exclude ?? []).map(prefixOf), ...kept]);
  return { ...pinned, exclude: exclude.map(formatPrefix) };
}

function reservedBy(pool: Pool, prefix: Cidr): readonly bigint[] {
  const book = bookPool({ ...pool, prefix });
  return [...rolesIn(book, book.prefix).keys()];
}
