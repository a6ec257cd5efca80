/** Pools as containers of this host may use them. */
import { type Address, bitsOf, mergePrefixes, type Prefix, prefixOf } from '@hedgerow/core/address';
import type { Holding } from '@hedgerow/core/estate';
import { type FencedPool, withFence } from '@hedgerow/core/internal/fence';
import type { Pool } from '@hedgerow/core/pool';
import { withNewest, withoutHosts } from '../../host/routes/index.ts';
import { isMigrating } from './foreign.ts';
import { heldInForce } from './held.ts';
import { hostsInPools } from './hostsInPools.ts';
import type { Parts } from './parts.ts';

type Known = Pick<Parts, 'pools' | 'near' | 'env'>;

/** As they are now, without fenced and held addresses, and those of hosts, routers and foreign machines that this node knows of. */
export function poolsHere(
  known: Known & Partial<Pick<Parts, 'foreign' | 'held'>>,
  holdings: readonly Pick<Holding, 'prefix' | 'use'>[],
): readonly FencedPool[] {
  const { env } = known;
  const blocks = holdings
    .filter(({ use }) => use === 'committed')
    .map(({ prefix }) => prefixOf(prefix));
  const fences = env.replica.fences?.of(env.signer.member);
  const foreign = (known.foreign?.machines ?? [])
    .filter(({ pool, address }) => !isMigrating(env, pool, address))
    .map(({ address }) => address);
  const held = heldInForce(env, known.held ?? []).map(({ address }) => ({
    ...address,
    length: bitsOf(address.family),
  }));
  return withoutHostsHere(known, blocks, foreign).map((pool) => {
    // Held addresses fit into the pool's file in the same way as the fence, but no import may claim them.
    const { fenced: _, ...withHeld } = withFence(pool, mergePrefixes(held), blocks);
    return withFence(withHeld, fences?.get(pool.name)?.fenced ?? [], blocks);
  });
}

/** Hosts that left the cluster may still be on their LAN; what a revoked member says of its own counts no more. */
export function withoutHostsHere(
  { pools, near, env }: Known,
  blocks: readonly Prefix[],
  foreign: readonly Address[],
): readonly Pool[] {
  const { admissions } = env.replica;
  const believed = hostsInPools({ pools, env }).filter(([member]) => admissions.isAdmitted(member));
  return withoutHosts(pools, withNewest(near), new Map(believed), blocks, foreign);
}
