/** The run directory's files for addresses that follow names, for the plugin, the allocator and the agent. */
export { announceName, listNameMs, namesChangedPath } from '../claims/follow.ts';
export {
  type HandoverRole,
  offeredTo,
  offerTo,
  takeHandoverWish,
  vmOf,
} from '../claims/handover.ts';
export { nameKey } from '../claims/kept.ts';
export { writeNames } from '../claims/namesFile.ts';
export { seenNames } from '../claims/seenNames.ts';
