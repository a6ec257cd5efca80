export { type KernelAccess, thisKernel } from './access.ts';
export { bridgeName, withDriverBridges } from './bridges.ts';
export { isPodBridge, onlyRouted, routeProblems } from './desired.ts';
export { desiredState, emptyState, unmanagedState } from './desiredState.ts';
export { dnsPort, dnsTable, unloadableRule } from './dnsRules.ts';
export { type Route, tableOf } from './kernel.ts';
export { KernelLoop } from './loop.ts';
export { modeOfUp, routeModeOf } from './modes/all.ts';
export { type Neighbourhood, neighbourhood, withNewest } from './neighbourhood.ts';
export { areSame, defaultHops, type HostNetwork, hostNetworks, hostRoutes } from './networks.ts';
export { createNextHops } from './nextHop.ts';
export { nftArguments } from './nftables.ts';
export { matchesOwnership, overlapWarnings } from './overlaps.ts';
export { createPresence } from './presence.ts';
export { kernelDifferences, publishedState, publishState } from './published.ts';
export {
  applyState,
  clearKernel,
  type Difference,
  differencesFrom,
  type Failures,
  type Outcome,
  type PartName,
  repairedParts,
} from './reconcile.ts';
export type { RouteProblem } from './repair.ts';
export { runIp } from './runIp.ts';
export type { KernelInputs, KernelState } from './state.ts';
export { strayWarnings } from './strays.ts';
export { awaitingDocker } from './sysctls.ts';
export { isTakeover } from './takeover.ts';
export { throughTunnel, tunnelDevice } from './tunnel.ts';
export { type ScriptState, scriptFile, scriptState } from './upScript.ts';
