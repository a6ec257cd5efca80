/** Which pools the networks of `up` use. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { PoolReport } from '../../contract/pools.ts';
import { familyOf } from '../../support/addresses.ts';

type Pools = readonly PoolReport[];

/** True if containers on this host can get new addresses from the pool. */
export function servesHost(pool: PoolReport): boolean {
  return !pool.durable && !pool.disabled && !pool.outsideZone;
}

/** One routed pool of each family that serves this zone, preferably `default` and `default6`. Code: `install`. */
export function networkPools(all: Pools): Result<Pools> {
  const routed = all.filter(({ routes, disabled }) => routes !== 'none' && !disabled);
  const servingPools = routed.filter(servesHost);
  // An isolated pool is meant for a network of its own, so use one only by its name, or if there is no other pool.
  const generalPools = servingPools.filter((pool) => !pool.isolated || isDefault(pool));
  const candidates = generalPools.length > 0 ? generalPools : servingPools;
  const chosen = [4, 6].flatMap((family) => {
    const pools = candidates.filter(({ prefix }) => familyOf(prefix) === family);
    return pools.find(isDefault) ?? pools[0] ?? [];
  });
  if (chosen.length > 0) return ok(chosen);
  const zones = [...new Set(routed.flatMap(({ zone = [] }) => zone))].sort().join(', ');
  const advice = zones
    ? `Run "hedgerow up --zone ZONE" with one of the pools' zones: ${zones}`
    : 'Add one with "hedgerow pool add", or write a network for a LAN (docs/how-to/cni-runtimes.md)';
  return refuse('install', `No routed pool serves this host. ${advice}.`);
}

function isDefault({ name }: PoolReport): boolean {
  return /^default6?$/.test(name);
}
