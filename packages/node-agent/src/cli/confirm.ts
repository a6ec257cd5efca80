/** Whoever sits at the terminal types a word before something is done that cannot be undone. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { Io } from './io.ts';

/** Asks for the word. Refusals: `usage` where nobody can be asked, `not-confirmed`. */
export async function confirm(io: Io, word: string): Promise<Result<void>> {
  if (io.ask === undefined) {
    return refuse(
      'usage',
      'Cannot ask for confirmation: standard input is not a terminal. Add --yes to confirm. Nothing was changed.',
    );
  }
  const typed = await io.ask(`Type ${word} to continue: `);
  if (typed.trim() === word) return ok(undefined);
  return refuse(
    'not-confirmed',
    `Not confirmed: the input did not match "${word}". Nothing was changed.`,
  );
}
