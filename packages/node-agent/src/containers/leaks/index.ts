export { type ClaimLister, createClaimLister } from './claimList.ts';
export { namespaceState } from './classifyNamespace.ts';
export { createCollector } from './collector.ts';
export {
  type AddressScan,
  addressesOfHost,
  describeNamespace,
  netnsPathByLiveAddress,
  scanAddresses,
} from './liveAddresses.ts';
export { machineNamespaces } from './namespaces.ts';
export { readNetFile } from './netFiles.ts';
export { readObservation } from './observations.ts';
export { probeSocket, releaseKilledProbes, releaseProbe } from './probeClaims.ts';
export { readLinks } from './readMounted.ts';
export {
  addressesInSandboxes,
  mountedSandboxes,
  recordSandboxes,
  type Sandbox,
} from './sandboxes.ts';
export type { Namespaces } from './types.ts';
