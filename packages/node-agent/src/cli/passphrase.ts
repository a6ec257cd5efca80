/** Passphrases of keys: out of a file, or typed without being shown. Never a word of a command, which others can read. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { Command } from 'commander';
import { fileErrorText } from '../support/fileErrorText.ts';
import { decodeInput, readInputBytes } from '../support/inputFile.ts';
import type { CommandContext } from './commands/types.ts';

type Asking = Pick<CommandContext, 'command' | 'io'>;

/** Adds the flag that names a file with the passphrase. */
export function passphraseOption(command: Command): void {
  command.option(
    '--passphrase-file <file>',
    'read the passphrase of an encrypted authority key from the first line of this file',
  );
}

/** What opens this key of an authority; undefined for one that needs none, or where nobody says. `open` reads a key that is in no file. Codes: `passphrase-file`. */
export async function passphraseOf(
  { command, io }: Asking,
  path: string,
  open?: (passphrase?: string) => Result<unknown>,
): Promise<Result<string | undefined>> {
  const { loadAuthorityKey } = await import('../identity/keys/index.ts');
  const load = open ?? ((passphrase?: string) => loadAuthorityKey(path, passphrase));
  const key = load();
  if (key.ok || key.error.code !== 'key-sealed') return ok(undefined);
  const { passphraseFile } = command.opts<{ passphraseFile?: string }>();
  if (passphraseFile !== undefined) return passphraseIn(passphraseFile, (each) => load(each).ok);
  return ok(await io.askSecret?.(`Passphrase of ${path}: `));
}

/** A passphrase for a key that gets one. Codes: `passphrase-file`, `passphrase`, and `usage` where nobody can be asked. */
export async function newPassphrase({ command, io }: Asking): Promise<Result<string>> {
  const { newPassphraseFile } = command.opts<{ newPassphraseFile?: string }>();
  if (newPassphraseFile !== undefined) return passphraseIn(newPassphraseFile);
  if (io.askSecret === undefined) {
    return refuse(
      'usage',
      'Cannot ask for a passphrase: standard input is not a terminal. Pass --new-passphrase-file. Nothing was changed.',
    );
  }
  const typed = await io.askSecret('New passphrase: ');
  if (typed === '')
    return refuse('passphrase', 'The passphrase cannot be empty. Nothing was changed.');
  if (typed === (await io.askSecret('Repeat the passphrase: '))) return ok(typed);
  return refuse('passphrase', 'The passphrases do not match. Nothing was changed.');
}

/** Earlier versions took a byte order mark as part of the passphrase. `opens` recognizes a key that was sealed that way. */
function passphraseIn(file: string, opens?: (passphrase: string) => boolean): Result<string> {
  try {
    const bytes = readInputBytes(file, 'passphrase file');
    const [passphrase = ''] = decodeInput(bytes).split(/\r?\n/, 1);
    const [undecoded = ''] = bytes.toString().split(/\r?\n/, 1);
    if (undecoded !== passphrase && opens?.(undecoded)) return ok(undecoded);
    if (passphrase !== '') return ok(passphrase);
    return refuse('passphrase-file', `The first line of ${file} is empty. Nothing was changed.`);
  } catch (error) {
    return refuse(
      'passphrase-file',
      `Cannot read the passphrase in ${file}: ${fileErrorText(error)}. Nothing was changed.`,
    );
  }
}
