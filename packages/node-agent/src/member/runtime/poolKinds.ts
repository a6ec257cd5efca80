/** Separates the pools by what they serve: blocks for hosts and peers, or the names of `durable=only`. */
import type { Env } from '@hedgerow/core/internal/cluster';
import type { Pool } from '@hedgerow/core/internal/pool';

interface PoolSource {
  readonly env: Pick<Env, 'replica'>;
}

/** Returns all current pools. */
export function allPools({ env }: PoolSource): readonly Pool[] {
  return [...env.replica.pools.current.values()];
}

/** Returns the current pools that have blocks, which are those without `durable=only`. */
export function rangePools(source: PoolSource): readonly Pool[] {
  return allPools(source).filter((pool) => !pool.durable);
}

/** Returns the pools in which this agent owns blocks: those of a host's containers, or of a peer's ranges. */
export function blockPools(
  source: PoolSource & { readonly pools: readonly Pool[]; readonly ranges?: object | undefined },
): readonly Pool[] {
  return source.ranges ? rangePools(source) : source.pools;
}

/** The current pools with `durable=only`. */
export function durablePools(source: PoolSource): readonly Pool[] {
  return allPools(source).filter((pool) => pool.durable);
}
