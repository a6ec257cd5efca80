/** The file in which plugins and drivers note their ADDs. */
export { maxNotesBytes } from '../claims/messages/addNote.ts';
