/** Separates the pools by what they serve: blocks for hosts and peers, or the names of `durable=only`. */
import { type Env, obeyedPools } from '@hedgerow/core/internal/cluster';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { BlockUser } from '../feature.ts';

interface PoolSource {
  readonly env: Pick<Env, 'replica' | 'restrictions'>;
}

/** Returns all current pools as they are published. The other lists here add this member's unconfirmed restrictions. */
export function allPools({ env }: PoolSource): readonly Pool[] {
  return [...env.replica.pools.current.values()];
}

/** Returns the current pools that have blocks, which are those without `durable=only`. */
export function rangePools(source: PoolSource): readonly Pool[] {
  return [...obeyedPools(source.env).values()].filter((pool) => !pool.durable);
}

/** Returns the pools whose addresses are used on the member's own machine. */
export function machinePools({ blocks }: { readonly blocks: BlockUser }): readonly Pool[] {
  return blocks.allocations.machine ? blocks.pools() : [];
}

/** The current pools with `durable=only`. */
export function durablePools(source: PoolSource): readonly Pool[] {
  return [...obeyedPools(source.env).values()].filter((pool) => pool.durable);
}
