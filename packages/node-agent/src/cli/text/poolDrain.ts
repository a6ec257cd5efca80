/** What is left of a disabled pool across the cluster. */

import type { PoolRemainder, PoolReport } from '../../contract/pools.ts';
import type { NodeReport } from '../../contract/status.ts';

/** Adds `remaining` to a disabled pool. A member that owns nothing of the pool has no address of it, whether or not it replied. */
export function withRemainder(pool: PoolReport, nodes: readonly NodeReport[]): ListedPool {
  if (pool.disabled !== true) return pool;
  const users = nodes.flatMap(({ member, name, told }) => {
    const used = told?.pools.find((each) => each.pool === pool.name)?.used ?? 0;
    return used === 0 ? [] : [{ member, name, used }];
  });
  const uncounted = nodes
    .filter(
      ({ told, owned }) => told === undefined && owned.some((each) => each.pool === pool.name),
    )
    .map(({ member, name }) => ({ member, name }));
  const used = users.reduce((sum, each) => sum + each.used, 0);
  return { ...pool, remaining: { used, nodes: users, uncounted } };
}

/** A pool in the output of `pool ls`. */
export interface ListedPool extends PoolReport {
  /** Present for a disabled pool. */
  readonly remaining?: PoolRemainder;
}
