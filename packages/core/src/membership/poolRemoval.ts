/**
 * What the removal of a pool does to the list of pools. A removed pool stays in that list, but keeps only its name.
 *
 * Guarantee: a name returns only with a prefix that contains its former one, so the new root record supersedes every
 * earlier record of that name.
 */
import { covers, formatPrefix, prefixOf, subtract } from '../address/index.ts';
import type { OwnershipView } from '../ownership/types.ts';
import { isRemoved } from '../pool/epochs.ts';
import { checkPools, type PoolRefusal, refuseBadPool } from '../pool/pool.ts';
import type { Pool } from '../pool/types.ts';
import { ok, type Result } from '../result.ts';

/** What an authority requests in order to remove this pool. It excludes the addresses that never had an owner. */
export function removalOf(pool: Pool, view: Pick<OwnershipView, 'pieces'>): Pool {
  const { name, prefix, blockLength, subnet, epoch = 0 } = pool;
  const owned = Array.from(view.pieces(name), (piece) => prefixOf(piece.prefix));
  const exclude = subtract(prefixOf(prefix), owned).map(formatPrefix);
  const removed = { name, prefix, blockLength, subnet, epoch: epoch + 1 };
  return exclude.length === 0 ? removed : { ...removed, exclude };
}

/** Returns the pools after `next` has removed the one of its name, or has added that name again. */
export function beginEpoch(
  pools: readonly Pool[],
  next: Pool,
): Result<readonly Pool[], PoolRefusal> {
  const current = pools.find(({ name }) => name === next.name);
  if (current === undefined || next.epoch !== (current.epoch ?? 0) + 1)
    return refuseBadPool(next.name, 'it was removed or added since the request');
  if (isRemoved(next) && (current.durable || next.prefix !== current.prefix))
    return refuseBadPool(next.name, 'the request for its removal does not match it');
  if (!covers(prefixOf(next.prefix), prefixOf(current.prefix))) {
    return refuseBadPool(
      next.name,
      `a removed pool had this name, which can return only with ${current.prefix} or a prefix that contains it; choose another name`,
    );
  }
  return checkRemainingPools(pools.with(pools.indexOf(current), next));
}

/** Like `checkPools`, but a removed pool conflicts only by its name, and no pool need remain. */
export function checkRemainingPools(pools: readonly Pool[]): Result<readonly Pool[], PoolRefusal> {
  const remaining = pools.filter((pool) => !isRemoved(pool));
  const removedNames = new Set(pools.filter(isRemoved).map(({ name }) => name));
  const namesake = remaining.find(({ name }) => removedNames.has(name));
  if (namesake !== undefined) return refuseBadPool(namesake.name, 'a removed pool had this name');
  const checked = remaining.length === 0 ? ok(remaining) : checkPools(remaining);
  return checked.ok ? ok(pools) : checked;
}
