/** Computes the routes and blackhole routes that the modes `host-gw` and `vxlan` both need. */
import { formatPrefix, prefixOf, subtract } from '@hedgerow/core/address';
import { type Blackholes, blackholeTable } from '../routes/blackholes.ts';
import { desiredRoutes, onlyRouted, type TunnelRouter } from '../routes/desired.ts';
import { routableView } from '../routes/takeover.ts';
import type { KernelInputs, RoutingState } from '../state.ts';

/** Routes to the space of other members, and blackholes for this node's. */
export function peerRouting(inputs: KernelInputs, tunnel?: TunnelRouter): RoutingState {
  const { members, self, hopTo, isAdmitted, pools, networks, probeRoutes } = inputs;
  const all = desiredRoutes(routableView(inputs), members, self, hopTo, isAdmitted, tunnel);
  const { routes, unroutable } = onlyRouted(all, pools, networks);
  return { routes: [...routes, ...probeRoutes], unroutable, blackholes: blackholesOf(inputs) };
}

function blackholesOf({ holdings, pools, fenced }: KernelInputs): Blackholes | undefined {
  const prefixes = holdings?.flatMap(({ pool: name, prefix, use }) => {
    const pool = pools.find((each) => each.name === name);
    if (pool === undefined || pool.routes === 'none' || use === 'resting') return [];
    // Add no blackhole during a migration or for excluded addresses, because machines behind the router may use them.
    if (fenced.includes(name)) return [];
    return subtract(prefixOf(prefix), (pool.exclude ?? []).map(prefixOf)).map(formatPrefix);
  });
  return prefixes && { table: blackholeTable, prefixes };
}
