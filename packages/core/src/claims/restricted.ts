/** ADDs that no block can serve, because the pool is disabled or has no address for automatic allocation. They fail without waiting. */
import { automaticIn } from '../book/automatic.ts';
import { isRestricted } from '../book/candidates.ts';
import { type OpenPool, withoutFence } from './poolFile.ts';
import { type Refused, refuseFor } from './refused.ts';

/** True for a pool that is disabled, or whose ranges and static area leave nothing to allocate automatically. */
export function allocatesNothing(pool: OpenPool): boolean {
  return isRestricted(pool) && automaticIn(pool, pool.prefix).length === 0;
}

/** The refusal of such an ADD, or undefined. */
export function restrictedRefusal(pool: OpenPool, isRequested: boolean): Refused | undefined {
  if (pool.isDisabled === true) return refuseFor(pool, 'no-space', `pool ${pool.name} is disabled`);
  if (isRequested || !allocatesNothing(withoutFence(pool))) return undefined;
  return refuseFor(pool, 'no-space', `pool ${pool.name} allocates no address automatically`);
}
