export { desiredState, emptyState, unmanagedState } from './desiredState.ts';
export type { RoundGoal } from './earlyRoutes.ts';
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
  type KernelDifference,
  type KernelPartName,
  type Outcome,
  repairedParts,
} from './reconcile.ts';
export { routeProblems } from './routes/desired.ts';
export { createNextHopTracker } from './routes/nextHop.ts';
export { isInFirstMigration } from './routes/takeover.ts';
export type { KernelInputs, KernelState } from './state.ts';
export { tunnelRouteBuilder } from './tunnel/device.ts';
export { missingFilterProblems } from './tunnel/missingFilter.ts';
