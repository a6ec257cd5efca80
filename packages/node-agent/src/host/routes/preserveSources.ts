/**
 * Keeps the source address of traffic between pools. The standard plugins' `ipMasq` exempts only a container's own pool, and
 * masquerades the rest.
 *
 * The kernel applies the first source NAT that matches a connection. So a chain ahead of the plugins' rules maps such
 * connections to their own source address. The table stays while the agent is down, as its routes do.
 */

import type { Pool } from '@hedgerow/core/pool';
import type { NftTable } from './nftables.ts';

type Routed = Pick<Pool, 'prefix' | 'routes' | 'grownFrom'>;

/** kube-proxy (0x4000) and portmap (0x2000) set these bits on connections that must be masqueraded for replies to return. */
const masqueradeMarks = '0x6000';

/** This cluster's table, which is empty if no pool needs it, and the removal of an earlier release's table. */
export function sourceTables(
  network: string,
  pools: readonly Routed[],
  option: 'on' | 'off',
): readonly NftTable[] {
  const digits = network.replace(/^sha256:/, '');
  const rules = option === 'on' ? sourceRules(pools) : [];
  // 90 comes before 100, the usual priority of source NAT.
  const chain = { name: 'sources', hook: 'type nat hook postrouting priority 90', rules };
  const prefixes = pools.flatMap(({ prefix, grownFrom = [] }) => [prefix, ...grownFrom]);
  return [
    { name: `hedgerow_${digits.slice(0, 16)}`, chains: rules.length === 0 ? [] : [chain] },
    // Release 43d9bbca used only two digits of the cluster id.
    {
      name: `hedgerow_sha256${digits.slice(0, 2)}`,
      chains: [],
      onlyWith: prefixes.map((prefix) => `saddr ${prefix} `),
    },
  ];
}

/** Pools with `routes=none` are left out: their machines may have no route back to a container. */
function sourceRules(pools: readonly Routed[]): readonly string[] {
  const prefixes = pools.filter(({ routes }) => routes !== 'none').map(({ prefix }) => prefix);
  // Containers from before a pool grew have a masquerading rule that exempts only its earlier prefix.
  const grown = pools
    .filter(({ grownFrom }) => grownFrom !== undefined)
    .map(({ prefix }) => prefix);
  const familyOf = (prefix: string): string => (prefix.includes(':') ? 'ip6' : 'ip');
  return prefixes.flatMap((prefix) => {
    const ip = familyOf(prefix);
    const others = prefixes.filter(
      (other) => (other !== prefix || grown.includes(prefix)) && familyOf(other) === ip,
    );
    if (others.length === 0) return [];
    const between = `${ip} saddr ${prefix} ${ip} daddr { ${others.join(', ')} }`;
    return `${between} meta mark & ${masqueradeMarks} == 0 snat ${ip} to ${ip} saddr`;
  });
}
