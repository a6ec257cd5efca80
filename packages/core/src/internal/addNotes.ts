/** The files in which plugins and drivers note their calls. */
export { appendOver } from '../claims/appendOver.ts';
export { allocationLine, changesPath } from '../claims/layout/changes.ts';
export { maxNotesBytes } from '../claims/messages/addNote.ts';
