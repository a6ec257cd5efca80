/** What a plugin notes of an ADD, for who counts them: a line of text. */

/** One ADD that got as far as looking for an address. */
export interface AddNote {
  /** False when none was given. */
  readonly isGiven: boolean;
  /** From the begin of the call to its answer, without the start of the program. Milliseconds. */
  readonly ms: number;
}

/** Writers stop at this size, because an agent that was killed no longer empties the file. */
export const maxNotesBytes: number = 4 * 1024 * 1024;

/** The line, with its end. */
export function addNoteText({ isGiven, ms }: AddNote): string {
  return `${isGiven ? 'given' : 'none'} ${Math.round(ms * 1000)}\n`;
}

/** The notes of whole lines; what is no note is left out. */
export function parseAddNotes(text: string): readonly AddNote[] {
  return text.split('\n').flatMap((line) => {
    const [, outcome, microseconds] = /^(given|none) (\d{1,12})$/.exec(line) ?? [];
    if (microseconds === undefined) return [];
    return [{ isGiven: outcome === 'given', ms: Number(microseconds) / 1000 }];
  });
}
