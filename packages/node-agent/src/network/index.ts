export { desiredState, emptyState, unmanagedState } from './desiredState.ts';
export {
  type BridgeRestriction,
  readBridgeRestrictions,
  readEnforcedRestrictions,
  watchBridgeRestrictions,
} from './firewall/closedBridges.ts';
export { dnsPort, dnsRules, unloadableDnsRulePattern } from './firewall/dnsRules.ts';
export { AgentEnabledForwarding } from './firewall/ownForwarding.ts';
export { readMasqueradedPools } from './firewall/podNetwork.ts';
export { awaitingDockerMessage } from './firewall/sysctls.ts';
export { type ScriptState, scriptFile, scriptState } from './firewall/upScript.ts';
export { type KernelAccess, realKernel } from './kernel/access.ts';
export { nftArguments } from './kernel/nftables.ts';
export type { RouteProblem } from './kernel/repair.ts';
export { runIp } from './kernel/runIp.ts';
export { tableFromSections } from './kernel/sections.ts';
export { KernelLoop } from './loop.ts';
export { defaultUpMode, routeModeOf } from './modes/all.ts';
export {
  kernelDifferences,
  publishEnforcedRestrictions,
  publishedState,
  publishState,
} from './published.ts';
export {
  applyState,
  clearKernel,
  differencesFrom,
  type FailuresByPart,
  type KernelDifference,
  type KernelPartName,
  type Outcome,
  repairedParts,
} from './reconcile.ts';
export { bridgeName, withDriverBridges } from './routes/bridges.ts';
export { filterRoutable, isPodBridge, routeProblems } from './routes/desired.ts';
export { poolRouteTable, type Route } from './routes/kernel.ts';
export {
  type LocalNetwork,
  readLocalNetwork,
  withCurrentAddresses,
} from './routes/localNetwork.ts';
export {
  areSameNetworks,
  defaultHops,
  type HostNetwork,
  hasOwnRoutes,
  hasSubnet,
  hostBridges,
  hostRoutes,
  interfaceAddresses,
  isPtpGateway,
} from './routes/networks.ts';
export { createNextHopTracker } from './routes/nextHop.ts';
export { orphanedRouteWarnings } from './routes/orphanedRoutes.ts';
export {
  foreignNetworks,
  matchesOwnership,
  overlapWarnings,
  withCalicoRoutes,
} from './routes/overlaps.ts';
export { createPresenceSockets } from './routes/presence.ts';
export { isInFirstMigration } from './routes/takeover.ts';
export type { KernelInputs, KernelState } from './state.ts';
export { tunnelDeviceName, tunnelRouteBuilder } from './tunnel/device.ts';
export { missingFilterProblems } from './tunnel/missingFilter.ts';
