/**
 * Keeps the source address of traffic between pools. The standard plugins' `ipMasq` exempts only a container's own subnet, and
 * masquerades the rest.
 *
 * The kernel applies the first source NAT that matches a connection. So a chain ahead of the plugins' rules maps such
 * connections to their own source address. The table stays while the agent is down, as its routes do.
 */

import { hasHostRanges, type Pool } from '@hedgerow/core/internal/pool';
import type { NftTable } from '../kernel/nftables.ts';

type RoutedPool = Pick<Pool, 'prefix' | 'routes' | 'grownFrom' | 'subnet' | 'blockLength'>;

/** kube-proxy (0x4000) and portmap (0x2000) set these bits on connections that must be masqueraded for replies to return. */
const masqueradeMarks = '0x6000';

/**
 * Returns the nftables table that exempts traffic between pools from masquerading, which is empty if no pool needs it.
 */
export function preserveSourceTable(
  network: string,
  pools: readonly RoutedPool[],
  option: 'on' | 'off',
): NftTable {
  const digits = network.replace(/^sha256:/, '');
  const rules = option === 'on' ? preserveSourceRules(pools) : [];
  // The chain has priority 90, so that it runs before other source NAT, which usually has 100.
  const chain = { name: 'sources', hook: 'type nat hook postrouting priority 90', rules };
  return { name: `hedgerow_${digits.slice(0, 16)}`, chains: rules.length === 0 ? [] : [chain] };
}

/**
 * Returns the rules that keep the source address of traffic between pools. Pools with `routes=none` are left out,
 * because their machines may have no route back to a container.
 */
function preserveSourceRules(pools: readonly RoutedPool[]): readonly string[] {
  const prefixes = pools.filter(({ routes }) => routes !== 'none').map(({ prefix }) => prefix);
  // A pool needs a rule for itself if a container's subnet is only a part of it: a host's range, or an earlier prefix.
  const dividedPools = pools
    .filter((pool) => hasHostRanges(pool) || pool.grownFrom !== undefined)
    .map(({ prefix }) => prefix);
  const familyOf = (prefix: string): string => (prefix.includes(':') ? 'ip6' : 'ip');
  return prefixes.flatMap((prefix) => {
    const ip = familyOf(prefix);
    const others = prefixes.filter(
      (other) => (other !== prefix || dividedPools.includes(prefix)) && familyOf(other) === ip,
    );
    if (others.length === 0) return [];
    const betweenPoolsMatch = `${ip} saddr ${prefix} ${ip} daddr { ${others.join(', ')} }`;
    return `${betweenPoolsMatch} meta mark & ${masqueradeMarks} == 0 snat ${ip} to ${ip} saddr`;
  });
}
