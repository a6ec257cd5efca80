/** The space in which simulated containers request addresses. */
import type { Holding } from '../../estate/types.ts';
import type { Machine } from '../contract/index.ts';

/** A machine's holdings, without those of `durable=only` pools, which a plugin refuses before it asks the agent. */
export function containerHoldings({ disk, cluster }: Machine): readonly Holding[] {
  const durablePools = cluster.genesis.pools
    .filter(({ durable }) => durable)
    .map(({ name }) => name);
  return disk.register.estate.holdings.filter(({ pool }) => !durablePools.includes(pool));
}
