export { blackholeTable, syncBlackholes } from './blackholes.ts';
export { desiredRoutes, isPodBridge, onlyRouted } from './desired.ts';
export { type Route, tableOf } from './kernel.ts';
export { type Neighbourhood, neighbourhood, withNewest } from './neighbourhood.ts';
export { areSame, type HostNetwork, hostNetworks, hostRoutes } from './networks.ts';
export { createNextHops } from './nextHop.ts';
export { matchesOwnership, overlapWarnings } from './overlaps.ts';
export { createPresence } from './presence.ts';
export { preserveSources } from './preserveSources.ts';
export { removeRouting, removeTunnel } from './removal.ts';
export { createRoutes, type RouteProblem, type Routes } from './routes.ts';
export { runIp, skipUnchanged } from './runIp.ts';
export { strayWarnings } from './strays.ts';
export {
  syncDevice,
  syncPeers,
  type TunnelSettings,
  throughTunnel,
  tunnelDevice,
} from './tunnel.ts';
export { writeFilter } from './tunnelFilter.ts';
