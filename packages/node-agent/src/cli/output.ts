/**
 * The output of commands: text or, with `--json`, one JSON document on standard output. That document is either the
 * result or the error `{ "code", "message" }`; the exit code tells which.
 */
import { ok, type Refusal, type Result, refuse } from '@hedgerow/core';
import { printable, printableJson } from '../support/text.ts';
import type { CommandContext } from './commands/types.ts';
import { parseBoolean } from './config/index.ts';
import { exitCodeOf } from './exitCodes.ts';
import { withFlagNames } from './flagNames.ts';
import type { Io } from './io.ts';

/** Prints a command's result, as text or as JSON. */
export function printResult<T>(
  { config, io }: Pick<CommandContext, 'config' | 'io'>,
  answer: T,
  format: (answer: T) => string,
): Result<undefined> {
  io.out(config.json ? printableJson(answer, 2) : format(printable(answer)));
  return ok(undefined);
}

/** Turns the refusal `same` (already in the requested state) into a success, so that commands can be repeated. */
export function succeedIfUnchanged(
  context: Pick<CommandContext, 'config' | 'io'>,
  refused: { readonly ok: false; readonly error: Refusal },
): Result<unknown> {
  const { code, message } = refused.error;
  if (code !== 'same') return refused;
  return printResult(context, { changed: false, message }, (result) => result.message);
}

/** The code of a failure that the command has already printed. It only sets the exit code. */
export const alreadyPrintedCode = 'already-said';

/** Prints a refusal, and returns its exit code. */
export function printRefusal(refusal: Refusal, io: Io, isJson: boolean): number {
  const { code } = refusal;
  const message = withoutTokens(withFlagNames(refusal.message));
  if (code === alreadyPrintedCode) return exitCodeOf(refusal);
  if (isJson) io.out(JSON.stringify({ code, message }, undefined, 2));
  else io.err(`hedgerow: ${message}`);
  return exitCodeOf(refusal);
}

/** Whether JSON output is requested. Works on the raw arguments, so also for a command line that does not parse. */
export function wantsJson(args: readonly string[], env: Io['env']): boolean {
  const end = args.indexOf('--');
  const options = end < 0 ? args : args.slice(0, end);
  return options.includes('--json') || parseBoolean(env?.['HEDGEROW_JSON']) === true;
}

/** Matches a join token. It requires a capital letter, so that a host name such as `hedgerow1-...` does not match. */
const tokenPattern = /hedgerow\d+-(?=[\w-]*[A-Z])[\w-]{16,}/;
/** Matches a token together with its continuation lines, whether the line breaks are literal or escaped as in JSON. */
const wrappedTokenPattern = new RegExp(
  `${tokenPattern.source}(?:(?:\\s|\\\\[nr])+(?=[\\w-]*[A-Z])[\\w-]{16,})*`,
  'g',
);

/** The text with a placeholder for each join token, so that none appears in an error. */
export function withoutTokens(text: string): string {
  return text.replace(wrappedTokenPattern, '<token>');
}

/** Rejoins the arguments of a token that line wrapping has split. This is safe because no argument follows a token. */
export function rejoinSplitTokens(args: readonly string[]): readonly string[] {
  const words: string[] = [];
  for (const word of args) {
    const last = words.at(-1) ?? '';
    const isFlag = /^(--[a-z-]*|-[a-zV])$/.test(word);
    const isContinuation =
      tokenPattern.test(last) && /^[\w-]+["']?$/.test(word) && !isFlag && !tokenPattern.test(word);
    if (isContinuation) words[words.length - 1] = `${last}\n${word}`;
    else words.push(word);
  }
  return words;
}

/** The refusal of a step that needs a confirmation while standard input is not a terminal. */
export const noTerminalRefusal: Result<never> = refuse(
  'usage',
  'Cannot ask for confirmation: standard input is not a terminal. Add --yes to confirm. Nothing was changed.',
);

/** Makes the operator type a word before an irreversible step. Refusals: `usage` without a terminal, `not-confirmed`. */
export async function confirm(io: Io, word: string): Promise<Result<void>> {
  if (io.ask === undefined) return noTerminalRefusal;
  const typed = await io.ask(`Type ${word} to continue: `);
  const isYes = word === 'yes' && /^y(es)?$/i.test(typed.trim());
  if (isYes || typed.trim() === word) return ok(undefined);
  return refuse(
    'not-confirmed',
    `Not confirmed: the input did not match "${word}". Nothing was changed.`,
  );
}
