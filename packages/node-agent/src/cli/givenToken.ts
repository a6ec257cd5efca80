/**
 * The token that `join` is given: as a word, on standard input, or in a file. Words of a command stand in the process
 * list, where every user of the machine reads them.
 */
import { statSync } from 'node:fs';
import { ok, type Result, refuse } from '@hedgerow/core';
import type { Command } from 'commander';
import { fileErrorText } from '../support/fileErrorText.ts';
import { readInputText } from '../support/inputFile.ts';
import type { Io } from './io.ts';

/** Where a token may come from: exactly one of them. */
interface Given {
  /** The token, or `-` for standard input. */
  readonly word: string | undefined;
  readonly file: string | undefined;
}

/** Adds the flag that names a file with the token. */
export function tokenOptions(command: Command): void {
  command.option('--token-file <file>', 'read the token from this file');
}

/** The text of the token that a command is given. Refusals: `usage`, `token-file`. */
export function givenToken(command: Command, io: Io): Promise<Result<string>> {
  const { tokenFile: file } = command.opts<{ tokenFile?: string }>();
  return tokenFrom({ word: command.args[0], file }, io);
}

/** The same, out of its parts. */
export async function tokenFrom(given: Given, io: Io): Promise<Result<string>> {
  const text = await textFrom(given, io);
  if (!text.ok) return text;
  const { findToken } = await import('../identity/token/index.ts');
  return ok(findToken(text.value));
}

async function textFrom({ word, file }: Given, io: Io): Promise<Result<string>> {
  if ((word === undefined) === (file === undefined)) {
    return refuse(
      'usage',
      'Pass exactly one token: as an argument, as - for standard input, or with --token-file.',
    );
  }
  if (file !== undefined) return tokenIn(file, io);
  if (word !== '-') return ok(word ?? '');
  try {
    return ok(await io.input());
  } catch (error) {
    return refuse(
      'token-file',
      `Cannot read the token on standard input: ${fileErrorText(error)}. Nothing was changed.`,
    );
  }
}

function tokenIn(file: string, io: Io): Result<string> {
  try {
    const text = readInputText(file, 'token');
    if ((statSync(file).mode & 0o077) !== 0) {
      io.err(`warning: other users can read the token in ${file}. Run: chmod 600 ${file}`);
    }
    return ok(text);
  } catch (error) {
    return refuse(
      'token-file',
      `Cannot read the token in ${file}: ${fileErrorText(error)}. Nothing was changed.`,
    );
  }
}
