/** Pools as containers of this host may use them. */
import { prefixOf } from '@hedgerow/core/address';
import type { Holding } from '@hedgerow/core/estate';
import { type FencedPool, withFence } from '@hedgerow/core/internal/fence';
import { withNewest, withoutHosts } from '../../routes/index.ts';
import type { Parts } from './parts.ts';

/**
 * As they are now, without fenced addresses and those of hosts and routers that this node knows of. Hosts that left the cluster may still be
 * on their LAN; what a revoked member says of its own counts no more.
 */
export function poolsHere(
  { pools, near, env }: Pick<Parts, 'pools' | 'near' | 'env'>,
  holdings: readonly Pick<Holding, 'prefix' | 'use'>[],
): readonly FencedPool[] {
  const { members, admissions } = env.replica;
  const believed = [...members].filter(([member]) => admissions.isAdmitted(member));
  const blocks = holdings
    .filter(({ use }) => use === 'committed')
    .map(({ prefix }) => prefixOf(prefix));
  const fences = env.replica.fences?.of(env.signer.member);
  return withoutHosts(pools, withNewest(near), new Map(believed), blocks).map((pool) =>
    withFence(pool, fences?.get(pool.name)?.fenced ?? [], blocks),
  );
}
