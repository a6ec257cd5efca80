/**
 * How a command answers: text for people, and with `--json` one JSON document on standard output, be it the answer or
 * what went wrong: `{ "code", "message" }`. The exit code says which of the two it is.
 */
import { ok, type Refusal, type Result, refuse } from '@hedgerow/core';
import { printable } from '../support/text.ts';
import type { CommandContext } from './commands/types.ts';
import { truthOf } from './config/index.ts';
import { exitCodeOf } from './exitCodes.ts';
import type { Io } from './io.ts';

/** Prints what came of a command. */
export function say<T>(
  { config, io }: Pick<CommandContext, 'config' | 'io'>,
  answer: T,
  text: (answer: T) => string,
): Result<undefined> {
  io.out(config.json ? JSON.stringify(answer, undefined, 2) : text(printable(answer)));
  return ok(undefined);
}

/** What is so already was no mistake to ask for: whoever says a command twice is told so, and has what was wanted. */
export function orUnchanged(
  context: Pick<CommandContext, 'config' | 'io'>,
  refused: { readonly ok: false; readonly error: Refusal },
): Result<unknown> {
  const { code, message } = refused.error;
  if (code !== 'same') return refused;
  return say(context, { changed: false, message }, (told) => told.message);
}

/** Code of a refusal whose answer is out already, and says all that there is to say. */
export const alreadySaid = 'already-said';

/** Prints what went wrong, and gives the exit code for it. */
export function complain(refusal: Refusal, io: Io, isJson: boolean): number {
  const { code } = refusal;
  const message = withoutTokens(refusal.message);
  if (code === alreadySaid) return exitCodeOf(refusal);
  if (isJson) io.out(JSON.stringify({ code, message }, undefined, 2));
  else io.err(`hedgerow: ${message}`);
  return exitCodeOf(refusal);
}

/** Whether JSON is wanted, as far as that can be told of a command line that makes no sense. */
export function wantsJson(args: readonly string[], env: Io['env']): boolean {
  const end = args.indexOf('--');
  const options = end < 0 ? args : args.slice(0, end);
  return options.includes('--json') || truthOf(env?.['HEDGEROW_JSON']) === true;
}

/** The body of a token has capital letters; a host that is named like the start of one has none. */
const token = /hedgerow\d+-(?=[\w-]*[A-Z])[\w-]{16,}/;
/** Also the further lines of a wrapped token, as they are or escaped as in JSON. */
const wholeToken = new RegExp(
  `${token.source}(?:(?:\\s|\\\\[nr])+(?=[\\w-]*[A-Z])[\\w-]{16,})*`,
  'g',
);

/** The text with a placeholder for each join token, so that none appears in an error. */
export function withoutTokens(text: string): string {
  return text.replace(wholeToken, '<token>');
}

/** The arguments, with each wrapped token as one word. No command takes an argument after a token. */
export function withWholeTokens(args: readonly string[]): readonly string[] {
  const words: string[] = [];
  for (const word of args) {
    const last = words.at(-1) ?? '';
    const isFlag = /^(--[a-z-]*|-[a-zV])$/.test(word);
    const isPiece = token.test(last) && /^[\w-]+["']?$/.test(word) && !isFlag && !token.test(word);
    if (isPiece) words[words.length - 1] = `${last}\n${word}`;
    else words.push(word);
  }
  return words;
}

/** Makes the operator type a word before an irreversible step. Refusals: `usage` without a terminal, `not-confirmed`. */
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
