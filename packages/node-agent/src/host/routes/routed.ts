/**
 * Which of the wanted routes a host may have. What lies in a network that the host is directly on is reached there: a
 * route would lead to it by way of another node, router and neighbours included, and die with that node.
 */
import { contains, covers, type Prefix, parseAddress, prefixOf } from '@hedgerow/core/address';
import { bookPool, gatewayOf } from '@hedgerow/core/book';
import type { Pool } from '@hedgerow/core/pool';
import type { DesiredRoutes } from './desired.ts';
import type { HostNetwork } from './networks.ts';

/** Leaves out pools with `routes=none`, and what the host reaches without a route. */
export function onlyRouted(
  { routes, unroutable }: DesiredRoutes,
  pools: readonly Pool[],
  networks: readonly HostNetwork[],
): DesiredRoutes {
  const isRouted = (text: string, via?: string): boolean => {
    const prefix = prefixOf(text);
    const pool = pools.find((each) => covers(prefixOf(each.prefix), prefix));
    if (pool?.routes === 'none') return false;
    return !networks.some((network) => isThere(network, prefix, pool, via));
  };
  return {
    routes: routes.filter(({ prefix, via }) => isRouted(prefix, via)),
    unroutable: unroutable.filter(({ prefix }) => isRouted(prefix)),
  };
}

function isThere(
  network: HostNetwork,
  prefix: Prefix,
  pool: Pool | undefined,
  via: string | undefined,
): boolean {
  if (!covers(network.prefix, prefix)) return false;
  if (pool === undefined || !isPodBridge(network, pool)) return true;
  // Where the next hop is on it too, it is the network of the hosts, whatever it looks like.
  const hop = via === undefined ? undefined : parseAddress(via);
  return hop?.ok === true && contains(network.prefix, hop.value);
}

/**
 * True for the bridge that the `bridge` plugin makes: it has the pool's gateway and the prefix of the whole pool, though only
 * the pods of this host are on it.
 */
export function isPodBridge({ device, isBridge, address }: HostNetwork, pool: Pool): boolean {
  if (!isBridge || /^(docker\d|br-[0-9a-f]{12}$)/.test(device)) return false;
  const gateway = gatewayOf(bookPool(pool));
  return gateway?.family === address.family && gateway.value === address.value;
}
