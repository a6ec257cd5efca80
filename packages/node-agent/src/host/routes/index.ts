export { desiredRoutes, isPodBridge, onlyRouted } from './desired.ts';
export {
  isExcluded,
  isGiven,
  maxHeldBack,
  type Neighbourhood,
  neighbourhood,
  ownInPools,
  toldIn,
  withNewest,
  withoutHosts,
} from './heldBack.ts';
export { removeLeftRoutes, tableOf } from './kernel.ts';
export { areSame, type HostNetwork, hostNetworks, hostRoutes } from './networks.ts';
export { createNextHops } from './nextHop.ts';
export { overlapWarnings } from './overlaps.ts';
export { createPresence } from './presence.ts';
export { preserveSources } from './preserveSources.ts';
export { createRoutes, type RouteProblem, type Routes } from './routes.ts';
export { runIp } from './runIp.ts';
export { strayWarnings } from './strays.ts';
