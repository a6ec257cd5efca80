/** Separates the pools that serve containers from those with `durable=only`. */
import type { Env } from '@hedgerow/core/cluster';
import type { Pool } from '@hedgerow/core/pool';

interface PoolSource {
  readonly env: Pick<Env, 'replica'>;
}

/** Returns all current pools: those that serve containers, and those with `durable=only`. */
export function allPools({ env }: PoolSource): readonly Pool[] {
  return [...env.replica.pools.current.values()];
}

/** Returns the current pools that serve containers, which are those without `durable=only`. */
export function containerPools(source: PoolSource): readonly Pool[] {
  return allPools(source).filter((pool) => !pool.durable);
}

/** The current pools with `durable=only`. */
export function durablePools(source: PoolSource): readonly Pool[] {
  return allPools(source).filter((pool) => pool.durable);
}
