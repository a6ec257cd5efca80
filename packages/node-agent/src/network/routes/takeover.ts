/**
 * Omits routes to the addresses that the old allocator's network still carries during a pool's first migration. Until a
 * node has run `hedgerow import`, other members own the addresses of its containers. A route to those owners would hide
 * the old network's wider route.
 */
import { covers, formatPrefix, type Prefix, prefixOf, subtract } from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { clipToPool, type Fence, stageOf, subtractPrefixes } from '@hedgerow/core/internal/fence';
import type { KernelInputs } from '../state.ts';

/**
 * True during a pool's first migration, when the old allocator's network still routes the fenced range. In a later
 * migration, running containers depend on Hedgerow's routes.
 */
export function isInFirstMigration({ state, generation }: Fence): boolean {
  return state === 'open' && generation === 1;
}

/**
 * Returns the ownership view without the addresses that the old allocator's network still routes during a migration.
 * It has only the pools for containers, because the devices of a `durable=only` pool are not behind that pool's owner.
 */
export function routableView(inputs: KernelInputs): KernelInputs['view'] {
  const { view, pools, takeovers, self } = inputs;
  return {
    pools: view.pools.filter((pool) => pools.some(({ name }) => name === pool)),
    pieces(pool) {
      const fence = takeovers.get(pool);
      if (fence === undefined) return view.pieces(pool);
      const oldNetworkPrefixes = prefixesOfOldNetwork(inputs, pool, fence);
      return [...view.pieces(pool)].flatMap((piece) => {
        const omitted = subtractPrefixes(
          oldNetworkPrefixes,
          importedRange(fence, self, piece.owner),
        );
        const parts = subtract(prefixOf(piece.prefix), omitted);
        return parts.map((part) => ({ ...piece, prefix: formatPrefix(part) }));
      });
    },
  };
}

/**
 * Returns what the old allocator's network still routes, which is normally the whole range of the migration. If the
 * pool already had allocations, it is only the subnets to which this host has another route.
 */
function prefixesOfOldNetwork(
  { pools, networks, otherRoutes }: KernelInputs,
  pool: string,
  fence: Fence,
): readonly Prefix[] {
  if (fence.isOpenToAll) return fence.range;
  const poolPrefixes = pools
    .filter(({ name }) => name === pool)
    .map(({ prefix }) => prefixOf(prefix));
  return [...networks, ...otherRoutes]
    .filter(({ prefix }) => !poolPrefixes.some((each) => covers(prefix, each)))
    .flatMap(({ prefix }) => clipToPool(prefix, fence.range));
}

/**
 * Returns the subnets that `owner` had under the old allocator, once `hedgerow import` has finished both there and on
 * this node. Only then do replies take the same path as requests.
 */
function importedRange(fence: Fence, self: MemberId, owner: MemberId): readonly Prefix[] {
  const haveImported = [self, owner].every((member) => stageOf(fence, member) === 'imported');
  return haveImported ? (fence.statements.get(owner)?.own ?? []) : [];
}
