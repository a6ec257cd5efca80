/** The run directory's files for addresses that follow names, for the plugin, the allocator and the agent. */

export { listObservedNames, type SeenName } from '../claims/agent/seenNames.ts';
export { announceName, announceTimeoutMs, namesChangedPath } from '../claims/allocation/follow.ts';
export type { Guest } from '../claims/allocation/guest.ts';
export {
  type HandoverRole,
  readHandoverOffer,
  setHandoverOffer,
  takeHandoverRequest,
  vmInterfaceId,
} from '../claims/allocation/handover.ts';
export { nameKey } from '../claims/allocation/kept.ts';
export { isStickyAcrossNodes, readNames, writeNames } from '../claims/messages/namesFile.ts';
export {
  readVmQueries,
  readVmReport,
  removeVmQuery,
  type VmReport,
  writeVmQuery,
  writeVmReport,
} from '../claims/messages/vmLookups.ts';
