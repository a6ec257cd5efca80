/** Computes the routes and blackhole routes that `host-gw` and the tunnels need. */
import { formatPrefix, prefixOf, subtract } from '@hedgerow/core/address';
import { blackholeTable } from '../routes/blackholes.ts';
import { desiredRoutes, filterRoutable, type TunnelRouter } from '../routes/desired.ts';
import { routableView } from '../routes/takeover.ts';
import type { KernelInputs, RoutingState } from '../state.ts';
import { standInRoutes } from '../tunnel/standIn.ts';

/** Routes to the space of other members, and blackholes for this node's. */
export function peerRouting(inputs: KernelInputs, tunnel?: TunnelRouter): RoutingState {
  const { members, self, chooseHop, isAdmitted, pools, networks, probeRoutes } = inputs;
  const routesAndUnroutable = desiredRoutes(
    routableView(inputs),
    members,
    self,
    chooseHop,
    isAdmitted,
    tunnel,
    (owner) => modeConflict(inputs, owner),
  );
  const { routes, unroutable } = filterRoutable(routesAndUnroutable, pools, networks);
  // Without a blackhole, traffic for a member that encrypts would follow the default route in clear text.
  const otherModePrefixes = unroutable
    .filter(({ isOtherMode }) => isOtherMode)
    .map(({ prefix }) => prefix);
  const own = ownBlackholes(inputs);
  const areBlackholesKnown = own !== undefined || otherModePrefixes.length > 0;
  const blackholes = { table: blackholeTable, prefixes: [...(own ?? []), ...otherModePrefixes] };
  const standIns = (inputs.draining ?? [])
    .filter((member) => member !== self && modeConflict(inputs, member) === undefined)
    .flatMap((member) => (tunnel ? standInRoutes(inputs, tunnel, member) : []));
  // Two members may draw the same address, and the kernel refuses a second route to it.
  const standInRouteByPrefix = new Map(standIns.map((route) => [route.prefix, route]));
  return {
    routes: [...routes, ...standInRouteByPrefix.values(), ...probeRoutes],
    unroutable,
    blackholes: areBlackholesKnown ? blackholes : undefined,
  };
}

/** Explains why a member gets no route, if only one of it and this node encrypts. */
function modeConflict({ members, sessions }: KernelInputs, member: string): string | undefined {
  const announcement = members.get(member);
  const encrypts = sessions !== undefined;
  if (announcement === undefined || encrypts === (announcement.tunnelKey !== undefined))
    return undefined;
  return encrypts
    ? `${member} has announced no WireGuard key`
    : `${member} accepts only encrypted traffic, and this host does not encrypt`;
}

function ownBlackholes({ holdings, pools, fenced }: KernelInputs): readonly string[] | undefined {
  return holdings?.flatMap(({ pool: name, prefix, use }) => {
    const pool = pools.find((each) => each.name === name);
    if (pool === undefined || pool.routes === 'none' || use === 'resting') return [];
    // Add no blackhole during a migration or for excluded addresses, because machines behind the router may use them.
    if (fenced.includes(name)) return [];
    return subtract(prefixOf(prefix), (pool.exclude ?? []).map(prefixOf)).map(formatPrefix);
  });
}
