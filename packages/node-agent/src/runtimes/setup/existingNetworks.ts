/** Checks the pools of the networks that the runtimes already have. */

import { ok, type Result, refuse } from '@hedgerow/core';
import type { Host } from '../../cli/system/host.ts';
import type { PoolReport } from '../../contract/pools.ts';
import { servesHost } from './networkPools.ts';
import type { Runtime } from './runtime.ts';

type Pools = readonly PoolReport[];

/**
 * Refuses if a runtime has a Hedgerow network that cannot start containers. `up` does not replace such a network,
 * because that would break its stopped containers. Code: `install`.
 */
export function checkExistingNetworks(
  host: Host,
  runtimes: readonly Runtime[],
  all: Pools,
): Result<void> {
  const removals = runtimes.flatMap(({ name, stored }) => {
    if (stored === undefined) return [];
    const pools = all.filter((pool) => stored.uses(pool) && stored.fits?.(pool) !== false);
    const names = pools.map((pool) => pool.name).join(' and ') || 'none of this cluster';
    if (all.length > pools.length)
      host.notify(`note: the ${name} network keeps its pool: ${names}`);
    return pools.some(servesHost) ? [] : `"${stored.removal}"`;
  });
  if (removals.length === 0) return ok(undefined);
  const remedy = `Remove its containers, run ${removals.join(' and ')}, and repeat "hedgerow up".`;
  return refuse('install', `An existing network has no pool that serves this host. ${remedy}`);
}
