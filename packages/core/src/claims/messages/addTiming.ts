/** The line that the plugin logs for each ADD, from which the agent computes metrics. */

/** One ADD that got as far as looking for an address. */
export interface AddNote {
  /** False if the ADD allocated no address. */
  readonly isGiven: boolean;
  /** The duration of the ADD in milliseconds, excluding process startup. */
  readonly ms: number;
}

/** Plugins stop appending to their log at this size, because an agent that was killed no longer empties the file. */
export const maxAppendFileBytes: number = 4 * 1024 * 1024;

/** Formats the log line of one ADD, including its newline. */
export function addNoteText({ isGiven, ms }: AddNote): string {
  return `${isGiven ? 'given' : 'none'} ${Math.round(ms * 1000)}\n`;
}

/** Parses the plugin's log of ADDs, and skips malformed lines. */
export function parseAddNotes(text: string): readonly AddNote[] {
  return text.split('\n').flatMap((line) => {
    const [, outcome, microseconds] = /^(given|none) (\d{1,12})$/.exec(line) ?? [];
    if (microseconds === undefined) return [];
    return [{ isGiven: outcome === 'given', ms: Number(microseconds) / 1000 }];
  });
}
