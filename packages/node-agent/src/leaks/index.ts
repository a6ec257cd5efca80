export {
  addressesAnywhere,
  addressesHere,
  addressesOfHost,
  addressesSeen,
} from './addressesHere.ts';
export { type AddressInUse, addressesInUse, read as readNetFile } from './addressesInUse.ts';
export { type ClaimList, createClaimList } from './claimList.ts';
export { createCollector } from './collector.ts';
export { namespaceState } from './judge.ts';
export { machineNamespaces } from './namespaces.ts';
export { readSight } from './sights.ts';
export type { Namespaces } from './types.ts';
