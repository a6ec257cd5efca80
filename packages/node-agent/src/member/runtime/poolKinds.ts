/** Separates the pools by what they serve: blocks for hosts and peers, or the names of `durable=only`. */
import type { Env } from '@hedgerow/core/internal/cluster';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { BlockUser } from '../feature.ts';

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

/** Returns the pools whose addresses are used on the member's own machine. */
export function machinePools({ blocks }: { readonly blocks: BlockUser }): readonly Pool[] {
  return blocks.allocations.machine ? blocks.pools() : [];
}

/** The current pools with `durable=only`. */
export function durablePools(source: PoolSource): readonly Pool[] {
  return allPools(source).filter((pool) => pool.durable);
}
