/** Which pools the networks of `up` use. */

import { ok, type Result, refuse } from '@hedgerow/core';
import type { PoolReport } from '../../../contract/pools.ts';
import { familyOf } from '../../../support/addresses.ts';
import type { Host } from '../../system/host.ts';
import type { Runtime } from '../../system/runtime.ts';

type Pools = readonly PoolReport[];
const serves = (pool: PoolReport): boolean => !pool.durable && !pool.disabled && !pool.outsideZone;

/** One routed pool of each family that serves this zone, preferably `default` and `default6`. Code: `install`. */
export function networkPools(all: Pools): Result<Pools> {
  const routed = all.filter(({ routes, disabled }) => routes !== 'none' && !disabled);
  const chosen = [4, 6].flatMap((family) => {
    const pools = routed.filter((pool) => serves(pool) && familyOf(pool.prefix) === family);
    return pools.find(({ name }) => /^default6?$/.test(name)) ?? pools[0] ?? [];
  });
  if (chosen.length > 0) return ok(chosen);
  const zones = [...new Set(routed.flatMap(({ zone = [] }) => zone))].sort().join(', ');
  const advice = zones
    ? `Run "hedgerow up --zone ZONE" with one of the pools' zones: ${zones}`
    : 'Add one with "hedgerow pool add", or write a network for a LAN (docs/how-to/cni-runtimes.md)';
  return refuse('install', `No routed pool serves this host. ${advice}.`);
}

/**
 * Refuses if a runtime has a Hedgerow network that cannot start containers. `up` does not replace such a network,
 * because that would break its stopped containers. Code: `install`.
 */
export function checkStored(host: Host, found: readonly Runtime[], all: Pools): Result<void> {
  const removals = found.flatMap(({ name, stored }) => {
    if (stored === undefined) return [];
    const pools = all.filter(stored.uses);
    const names = pools.map((pool) => pool.name).join(' and ') || 'none of this cluster';
    if (all.length > pools.length) host.tell(`note: the ${name} network keeps its pool: ${names}`);
    return pools.some(serves) ? [] : `"${stored.removal}"`;
  });
  if (removals.length === 0) return ok(undefined);
  const remedy = `Remove its containers, run ${removals.join(' and ')}, and repeat "hedgerow up".`;
  return refuse('install', `An existing network has no pool that serves this host. ${remedy}`);
}
