/** Tells the pools that a cluster was founded with from those that were added later. */
import { must } from '@hedgerow/core';
import { decodeGenesis } from '@hedgerow/core/internal/membership';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { Membership } from './invitation.ts';

/** Every allocation asks, and decoding a genesis is slow. */
const poolsByGenesis = new WeakMap<Uint8Array, readonly Pool[]>();

/** Returns the pools of the genesis, as they were then. */
export function foundingPools({ genesis }: Membership): readonly Pool[] {
  const pools = poolsByGenesis.get(genesis) ?? must(decodeGenesis(genesis)).pools;
  poolsByGenesis.set(genesis, pools);
  return pools;
}
