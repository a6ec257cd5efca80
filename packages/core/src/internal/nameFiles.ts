/** The run directory's files for addresses that follow names, for the plugin, the allocator and the agent. */

export { listObservedNames, type ObservedBinding } from '../claims/agent/observedNames.ts';
export {
  type HandoverRole,
  readHandoverOffer,
  setHandoverOffer,
  takeHandoverRequest,
  vmInterfaceId,
} from '../claims/allocation/handover.ts';
export {
  announceName,
  announceTimeoutMs,
  namesChangedPath,
} from '../claims/allocation/stickyClaim.ts';
export { nameKey } from '../claims/allocation/stickyLinks.ts';
export type { VmLocation } from '../claims/allocation/vmAddresses.ts';
export {
  isStickyAcrossNodes,
  readStickyNames,
  writeStickyNames,
} from '../claims/messages/namesFile.ts';
export {
  readVmQueries,
  readVmReport,
  removeVmQuery,
  type VmReport,
  writeVmQuery,
  writeVmReport,
} from '../claims/messages/vmLookups.ts';
