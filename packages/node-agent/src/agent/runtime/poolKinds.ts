/** Separates the pools that serve containers from those with `durable=only`. */
import type { Env } from '@hedgerow/core/cluster';
import type { Pool } from '@hedgerow/core/pool';

interface Source {
  readonly env: Pick<Env, 'replica'>;
}

/** The current pools of both kinds. */
export function allPools({ env }: Source): readonly Pool[] {
  return [...env.replica.pools.current.values()];
}

/** The current pools that have blocks. */
export function containerPools(source: Source): readonly Pool[] {
  return allPools(source).filter((pool) => !pool.durable);
}

/** The current pools with `durable=only`. */
export function durablePools(source: Source): readonly Pool[] {
  return allPools(source).filter((pool) => pool.durable);
}
