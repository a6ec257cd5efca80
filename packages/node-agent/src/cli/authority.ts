/**
 * What commands sign for an authority. Its key is read here and nowhere else: the agent, which talks to others, never has it.
 */
import { existsSync, lstatSync, realpathSync } from 'node:fs';
import { type Result, refuse } from '@hedgerow/core';
import type { Signer } from '@hedgerow/core/crypto';
import type { SignedEntry } from '@hedgerow/core/entries';
import type { Command } from 'commander';
import { callAgent } from '../api/index.ts';
import type { CommandContext } from './commands/types.ts';
import type { Config } from './config/index.ts';
import { passphraseOf, passphraseOption } from './passphrase.ts';
import { keySource, streamedKey } from './streamedKey.ts';

/** Adds the flags that name the key of an authority, and what opens it. */
export function withAuthorityKey(
  command: Command,
  help = 'authority key (default: authority.key in the state directory)',
): void {
  command.option(
    '--authority-key <file>',
    help.replace(/( \(default.*)?$/, '; - reads the key from standard input$1'),
  );
  passphraseOption(command);
}

/**
 * Signs as the authority whose key the flag names, or else the state directory has. Codes: those of a key file, of which
 * `key-missing` says that no key was named and none is there; and `usage`.
 */
export async function authorityOf(
  context: CommandContext,
): Promise<Result<Signer, { readonly code: string; readonly message: string }>> {
  const { authorityKey } = context.command.opts<{ authorityKey?: string }>();
  const [{ authorityKeyPath }, { loadAuthorityKey, signerOf }] = await Promise.all([
    import('../agent/index.ts'),
    import('../identity/keys/index.ts'),
  ]);
  const streamed = await streamedKey(context);
  if (streamed !== undefined)
    return streamed.ok ? { ok: true, value: signerOf(streamed.value) } : streamed;
  const named = authorityKey ?? authorityKeyPath(context.config.state);
  // Kubernetes mounts the files of a Secret as links. The owner and mode of the target are checked as usual.
  const isLink = existsSync(named) && lstatSync(named).isSymbolicLink();
  const path = isLink ? realpathSync(named) : named;
  const passphrase = await passphraseOf(context, path);
  if (!passphrase.ok) return passphrase;
  const key = loadAuthorityKey(path, passphrase.value);
  if (key.ok) return { ok: true, value: signerOf(key.value) };
  const { code, message } = key.error;
  if (code !== 'key-missing' || authorityKey === undefined) return key;
  return refuse('key-file', message);
}

/**
 * The same for a key that counts in the cluster of this node: else something would be half done when that shows. `key-missing` as above, also where
 * the state directory has a key that counts no more.
 */
export async function countingAuthority(
  context: CommandContext,
): Promise<Result<Signer, { readonly code: string; readonly message: string }>> {
  const signer = await authorityOf(context);
  if (!signer.ok) return signer;
  const known = await callAgent(context.config.run, 'GET /v1/authorities');
  if (!known.ok) return known;
  const { member } = signer.value;
  if (known.value.authorities.some(({ key }) => key === member)) return signer;
  const { authorityKey } = context.command.opts<{ authorityKey?: string }>();
  if (authorityKey !== undefined) {
    return refuse(
      'not-authority',
      `The key ${member} in ${keySource(authorityKey)} is not a current authority of this cluster. "hedgerow authority ls" lists the ` +
        'current keys. Nothing was changed.',
    );
  }
  const message = `authority.key in ${context.config.state} is no longer an authority key of this cluster. Move it out of the state directory.`;
  context.io.err(`warning: ${message}`);
  return refuse('key-missing', message);
}

/** Most bytes of entries in one request, in base64: the agent takes no longer ones. */
const maxPortion = 60_000;

/** Has the agent of this node publish these entries, in their order. */
export async function publish(
  { run }: Config,
  entries: readonly SignedEntry[],
): Promise<Result<unknown>> {
  const { encodeEntry } = await import('@hedgerow/core/entries');
  const encoded = entries.map((entry) => Buffer.from(encodeEntry(entry)).toString('base64'));
  let portion: string[] = [];
  for (const [at, entry] of encoded.entries()) {
    portion.push(entry);
    const length = portion.join().length + (encoded[at + 1]?.length ?? maxPortion);
    if (length < maxPortion) continue;
    const published = await callAgent(run, 'POST /v1/members', { entries: portion });
    if (!published.ok) return published;
    portion = [];
  }
  return { ok: true, value: undefined };
}
