/** The run directory's files for addresses that follow names, for the plugin, the allocator and the agent. */

export { type SeenName, seenNames } from '../claims/agent/seenNames.ts';
export { announceName, listNameMs, namesChangedPath } from '../claims/allocation/follow.ts';
export type { Guest } from '../claims/allocation/guest.ts';
export {
  type HandoverRole,
  offeredTo,
  offerTo,
  takeHandoverRequest,
  vmOf,
} from '../claims/allocation/handover.ts';
export { nameKey } from '../claims/allocation/kept.ts';
export { followsNames, readNames, writeNames } from '../claims/messages/namesFile.ts';
export {
  endVmQuestion,
  readVmReport,
  type VmReport,
  vmQuestions,
  writeVmQuery,
  writeVmReport,
} from '../claims/messages/vmLookups.ts';
