/** Routes the hold-down probe to the host of a former owner. */
import { isIP } from 'node:net';
import { contains, parseAddress, prefixOf } from '@hedgerow/core/address';
import type { LocalNetwork } from '../../containers/networks/localNetwork.ts';
import type { ProbeRoutes } from '../../containers/routing.ts';
import type { Route } from '../../support/routeTable.ts';
import { filterRoutable } from '../routes/desired.ts';
import type { Routes, Tunnel } from './types.ts';

/** The routes lead through the tunnel if there is one, and otherwise to a next hop. */
export function createProbeRoutes(
  kernel: Pick<Routes, 'setTemporary'>,
  tunnel?: Tunnel,
): ProbeRoutes {
  return {
    through(hostEntry, prefix, pool, localNetwork) {
      const route = routeTo(tunnel, hostEntry, prefix, localNetwork);
      if (route === undefined) return [];
      return filterRoutable({ routes: [route], unroutable: [] }, [pool], localNetwork.networks)
        .routes;
    },
    async set(routes, signal) {
      await kernel.setTemporary(routes);
      await tunnel?.awaitHosts(routes, signal);
    },
    clear: () => kernel.setTemporary([]),
    endpointOf: (member) => tunnel?.endpointOf(member),
  };
}

function routeTo(
  tunnel: Tunnel | undefined,
  hostEntry: readonly string[],
  prefix: string,
  localNetwork: LocalNetwork,
): Route | undefined {
  if (tunnel === undefined) {
    const via = findNextHop(hostEntry, prefix, localNetwork);
    return via === undefined ? undefined : { prefix, via };
  }
  const family = tunnel.family();
  const host = hostEntry.find((text) => isIP(text) === family);
  const [member, key] = hostEntry.filter((text) => isIP(text) === 0);
  if (host === undefined || member === undefined) return undefined;
  if (!tunnel.status().addresses.some((address) => isIP(address) === prefixOf(prefix).family))
    throw new Error(`the tunnel device has no address from which to probe ${prefix}`);
  return tunnel.route(prefix, member, host, key);
}

/** The first of a host's addresses that can be the next hop for this prefix. */
function findNextHop(
  hostEntry: readonly string[],
  prefix: string,
  localNetwork: LocalNetwork,
): string | undefined {
  return hostEntry.find((text) => {
    const hop = parseAddress(text);
    if (!hop.ok || hop.value.family !== prefixOf(prefix).family) return false;
    if (localNetwork.addresses.some(({ value }) => value === hop.value.value)) return false;
    return localNetwork.networks.some((network) => contains(network.prefix, hop.value));
  });
}
