/** An authority key from standard input or a pipe, so that it need not be stored on a member. */
import { statSync } from 'node:fs';
import { ok, type Result, refuse } from '@hedgerow/core';
import type { Command } from 'commander';
import type { AgentKey } from '../identity/keys/index.ts';
import { fileErrorText } from '../support/fileErrorText.ts';
import { readInputBytes } from '../support/inputFile.ts';
import type { CommandContext } from './commands/types.ts';
import type { Io } from './io.ts';
import { passphraseOf } from './passphrase.ts';

/** A stream can be read only once, and a command may sign several times. */
const keys = new WeakMap<Command, Promise<Result<AgentKey>>>();

const isStandardInput = (path: string): boolean => path === '-' || path === '/dev/stdin';

/** The key that `--authority-key` names, if that is `-` or a pipe; otherwise undefined. Codes: `key-file`, and those of a key and a passphrase. */
export function streamedKey(context: CommandContext): Promise<Result<AgentKey>> | undefined {
  const { command } = context;
  const { authorityKey: path } = command.opts<{ authorityKey?: string }>();
  if (path === undefined || !(isStandardInput(path) || isPipe(path))) return undefined;
  const key = keys.get(command) ?? readKey(context, path);
  keys.set(command, key);
  return key;
}

/** What a message calls the place that `--authority-key` names. */
export function keySource(path: string): string {
  return isStandardInput(path) ? 'standard input' : path;
}

function isPipe(path: string): boolean {
  try {
    return statSync(path).isFIFO();
  } catch {
    return false;
  }
}

async function readKey(context: CommandContext, path: string): Promise<Result<AgentKey>> {
  const source = keySource(path);
  const bytes = await bytesOf(context.io, path);
  if (!bytes.ok) {
    const why = bytes.error.message;
    return refuse('key-file', `Cannot read the key in ${source}: ${why}. Nothing was changed.`);
  }
  const { parseAuthorityKey } = await import('../identity/keys/index.ts');
  const open = (passphrase?: string) => parseAuthorityKey(bytes.value, source, passphrase);
  const passphrase = await passphraseOf(context, source, open);
  return passphrase.ok ? open(passphrase.value) : passphrase;
}

async function bytesOf({ pipedKey, askSecret }: Io, path: string): Promise<Result<Buffer>> {
  try {
    const bytes = isStandardInput(path)
      ? ((await pipedKey?.()) ??
        Buffer.from((await askSecret?.('Authority key (base64 -w0): ')) ?? ''))
      : readInputBytes(path, 'authority key');
    return bytes.length > 0 ? ok(bytes) : refuse('key-file', 'it is empty');
  } catch (error) {
    return refuse('key-file', fileErrorText(error));
  }
}
