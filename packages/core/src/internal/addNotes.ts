/** The files in which plugins and drivers note their calls. */
export { appendBounded } from '../claims/appendBounded.ts';
export { allocationLine, changesPath } from '../claims/layout/changes.ts';
export { maxAppendFileBytes } from '../claims/messages/addTiming.ts';
