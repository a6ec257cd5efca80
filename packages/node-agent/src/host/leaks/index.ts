export {
  type AddressScan,
  addressesOfHost,
  describeNamespace,
  liveAddressPaths,
  scanAddresses,
} from './addressesHere.ts';
export { type ClaimList, createClaimList } from './claimList.ts';
export { createCollector } from './collector.ts';
export { namespaceState } from './judge.ts';
export { machineNamespaces } from './namespaces.ts';
export { readNetFile } from './netFiles.ts';
export { probeSocket, releaseKilledProbes, releaseProbe } from './probeClaims.ts';
export { readLinks } from './readMounted.ts';
export {
  addressesInSandboxes,
  mountedSandboxes,
  recordSandboxes,
  type Sandbox,
} from './sandboxes.ts';
export { readObservation } from './sights.ts';
export type { Namespaces } from './types.ts';
