/** The file in which plugins and drivers note their ADDs. */
export { maxNotesBytes } from '../claims/addNote.ts';
