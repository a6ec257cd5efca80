/** Signing as an authority. Only commands read the authority key; the agent, which faces the network, never has it. */
import { existsSync, lstatSync, realpathSync, statSync } from 'node:fs';
import { ok, type Result, refuse } from '@hedgerow/core';
import type { Signer } from '@hedgerow/core/internal/crypto';
import type {
  AdmissionBody,
  Order,
  SignedAdmission,
  SignedEntry,
} from '@hedgerow/core/internal/entries';
import type { Command } from 'commander';
import { callAgent, type WithBase64Signature } from '../api/index.ts';
import type { AgentKey } from '../member/identity/keys/index.ts';
import { fileErrorText } from '../support/fileErrorText.ts';
import { decodeInput, readInputBytes } from '../support/inputFile.ts';
import type { CommandContext } from './commands/types.ts';
import type { Config } from './config/index.ts';
import type { Io } from './io.ts';

/** Adds `--authority-key` and `--passphrase-file`. */
export function addAuthorityOptions(
  command: Command,
  help = 'authority key (default: authority.key in the state directory)',
): void {
  command.option(
    '--authority-key <file>',
    help.replace(/( \(default.*)?$/, '; - reads the key from standard input$1'),
  );
  addPassphraseOption(command);
}

/**
 * Loads the authority key that `--authority-key` names, or else the one at `defaultPath` or in the state directory.
 * Codes: `usage`, and those of a key file. `key-missing` means that the flag is absent and no key is there.
 */
export async function loadAuthority(
  context: CommandContext,
  defaultPath?: string,
): Promise<Result<Signer>> {
  const { authorityKey } = context.command.opts<{ authorityKey?: string }>();
  const [{ authorityKeyPath }, { loadAuthorityKey, signerOf }] = await Promise.all([
    import('../member/index.ts'),
    import('../member/identity/keys/index.ts'),
  ]);
  const keyFromStream = await readKeyFromStream(context);
  if (keyFromStream !== undefined)
    return keyFromStream.ok ? ok(signerOf(keyFromStream.value)) : keyFromStream;
  const keyPath = authorityKey ?? defaultPath ?? authorityKeyPath(context.config.state);
  // Follow a symbolic link, because Kubernetes mounts the files of a Secret as links. Loading the key still checks the
  // owner and mode of the link's target.
  const isLink = existsSync(keyPath) && lstatSync(keyPath).isSymbolicLink();
  const path = isLink ? realpathSync(keyPath) : keyPath;
  const passphrase = await getPassphrase(context, path);
  if (!passphrase.ok) return passphrase;
  const key = loadAuthorityKey(path, passphrase.value);
  if (key.ok) return ok(signerOf(key.value));
  const { code, message } = key.error;
  if (code !== 'key-missing' || authorityKey === undefined) return key;
  return refuse('key-file', message);
}

/**
 * Like `loadAuthority`, but also checks that the key is a current authority, so that a command does not fail halfway. An
 * outdated key in the state directory gives `key-missing`.
 */
export async function loadCurrentAuthority(context: CommandContext): Promise<Result<Signer>> {
  const signer = await loadAuthority(context);
  if (!signer.ok) return signer;
  const report = await callAgent(context.config.run, 'GET /v1/authorities');
  if (!report.ok) return report;
  const { member } = signer.value;
  if (report.value.authorities.some(({ key }) => key === member)) return signer;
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

/** The most base64 bytes of entries in one request, to stay within the API's size limit. */
const maxBatchBytes = 60_000;

/** Has the agent of this node publish these entries, in their order. */
export async function publishEntries(
  { run }: Config,
  entries: readonly SignedEntry[],
): Promise<Result<unknown>> {
  const { encodeEntry } = await import('@hedgerow/core/internal/entries');
  const encoded = entries.map((entry) => Buffer.from(encodeEntry(entry)).toString('base64'));
  let batch: string[] = [];
  for (const [at, entry] of encoded.entries()) {
    batch.push(entry);
    const length = batch.join().length + (encoded[at + 1]?.length ?? maxBatchBytes);
    if (length < maxBatchBytes) continue;
    const published = await callAgent(run, 'POST /v1/members', { entries: batch });
    if (!published.ok) return published;
    batch = [];
  }
  return ok(undefined);
}

// The context for reading a passphrase. It comes from a file or a hidden prompt, and never from an argument, which
// other users can read.

type PromptContext = Pick<CommandContext, 'command' | 'io'>;

/** Adds the flag that names a file with the passphrase. */
export function addPassphraseOption(command: Command): void {
  command.option(
    '--passphrase-file <file>',
    'read the passphrase of an encrypted authority key from the first line of this file',
  );
}

/**
 * Gets the passphrase of an authority key. Undefined if the key is not encrypted, or there is neither a passphrase file
 * nor a terminal. `open` loads a key that is not in a file. Code: `passphrase-file`.
 */
export async function getPassphrase(
  { command, io }: PromptContext,
  path: string,
  open?: (passphrase?: string) => Result<unknown>,
): Promise<Result<string | undefined>> {
  const { loadAuthorityKey } = await import('../member/identity/keys/index.ts');
  const load = open ?? ((passphrase?: string) => loadAuthorityKey(path, passphrase));
  const key = load();
  if (key.ok || key.error.code !== 'key-sealed') return ok(undefined);
  const { passphraseFile } = command.opts<{ passphraseFile?: string }>();
  if (passphraseFile !== undefined)
    return readPassphraseFile(passphraseFile, (each) => load(each).ok);
  return ok(await io.promptSecret?.(`Passphrase of ${path}: `));
}

/** Gets a new passphrase. Codes: `passphrase-file`, `passphrase`, and `usage` without a file or a terminal. */
export async function readNewPassphrase({ command, io }: PromptContext): Promise<Result<string>> {
  const { newPassphraseFile } = command.opts<{ newPassphraseFile?: string }>();
  if (newPassphraseFile !== undefined) return readPassphraseFile(newPassphraseFile);
  if (io.promptSecret === undefined) {
    return refuse(
      'usage',
      'Cannot ask for a passphrase: standard input is not a terminal. Pass --new-passphrase-file. Nothing was changed.',
    );
  }
  const typed = await io.promptSecret('New passphrase: ');
  if (typed === '')
    return refuse('passphrase', 'The passphrase cannot be empty. Nothing was changed.');
  if (typed === (await io.promptSecret('Repeat the passphrase: '))) return ok(typed);
  return refuse('passphrase', 'The passphrases do not match. Nothing was changed.');
}

/**
 * Reads a passphrase from the first line of a file. Earlier versions read every file as UTF-8 and kept a byte order
 * mark, so that form is returned if `decrypts` says that it decrypts the key.
 */
function readPassphraseFile(
  file: string,
  decrypts?: (passphrase: string) => boolean,
): Result<string> {
  try {
    const bytes = readInputBytes(file, 'passphrase file');
    const [undecoded = ''] = bytes.toString().split(/\r?\n/, 1);
    if (/[\0\ufeff\ufffd]/.test(undecoded) && decrypts?.(undecoded)) return ok(undecoded);
    const [passphrase = ''] = decodeInput(bytes).split(/\r?\n/, 1);
    if (passphrase !== '') return ok(passphrase);
    return refuse('passphrase-file', `The first line of ${file} is empty. Nothing was changed.`);
  } catch (error) {
    return refuse(
      'passphrase-file',
      `Cannot read the passphrase in ${file}: ${fileErrorText(error)}. Nothing was changed.`,
    );
  }
}

/**
 * Caches an authority key that was piped in, so that it need not be stored on a member. A stream can be read only once,
 * but a command may sign several times.
 */
const streamedKeys = new WeakMap<Command, Promise<Result<AgentKey>>>();

const isStandardInput = (path: string): boolean => path === '-' || path === '/dev/stdin';

/** The key that `--authority-key` names, if that is `-` or a pipe; otherwise undefined. Codes: `key-file`, and those of a key and a passphrase. */
export function readKeyFromStream(context: CommandContext): Promise<Result<AgentKey>> | undefined {
  const { command } = context;
  const { authorityKey: path } = command.opts<{ authorityKey?: string }>();
  if (path === undefined || !(isStandardInput(path) || isPipe(path))) return undefined;
  const key = streamedKeys.get(command) ?? readKey(context, path);
  streamedKeys.set(command, key);
  return key;
}

/** What a message calls the place that `--authority-key` names. */
function keySource(path: string): string {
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
  const bytes = await readKeyBytes(context.io, path);
  if (!bytes.ok) {
    const why = bytes.error.message;
    return refuse('key-file', `Cannot read the key in ${source}: ${why}. Nothing was changed.`);
  }
  const { parseAuthorityKey } = await import('../member/identity/keys/index.ts');
  const open = (passphrase?: string) => parseAuthorityKey(bytes.value, source, passphrase);
  const passphrase = await getPassphrase(context, source, open);
  return passphrase.ok ? open(passphrase.value) : passphrase;
}

async function readKeyBytes(
  { readPiped, promptSecret }: Io,
  path: string,
): Promise<Result<Buffer>> {
  try {
    const bytes = isStandardInput(path)
      ? ((await readPiped?.('authority key')) ??
        Buffer.from((await promptSecret?.('Authority key (base64 -w0): ')) ?? ''))
      : readInputBytes(path, 'authority key');
    return bytes.length > 0 ? ok(bytes) : refuse('key-file', 'it is empty');
  } catch (error) {
    return refuse('key-file', fileErrorText(error));
  }
}

/** Signs the admission of a member, or its new role. It overrides this authority's earlier admissions of that member. */
export async function createAdmission(
  signer: Signer,
  body: Pick<AdmissionBody, 'network' | 'member' | 'role'>,
): Promise<SignedAdmission> {
  const { signAdmission } = await import('@hedgerow/core/internal/entries');
  const { randomBytes } = await import('node:crypto');
  const sequence = Math.floor(Date.now() / 1000);
  return signAdmission(signer, { ...body, sequence, salt: randomBytes(16).toString('hex') });
}

/**
 * An authority's order to forget a member or make it leave, encoded for the API. A node with the operator role needs no
 * such order, because its agent signs one itself.
 */
type OrderResult = Result<{ readonly order?: WithBase64Signature<Order> }>;

/**
 * Signs an order to forget a member or make it leave, with the key that `--authority-key` names. Without that flag, the
 * result has no order.
 */
export async function signOrderIfKeyGiven(
  context: CommandContext,
  member: string,
  action: 'forget' | 'leave',
): Promise<OrderResult> {
  const { config, command } = context;
  if (command.opts<{ authorityKey?: string }>().authorityKey === undefined) return ok({});
  const signer = await loadAuthority(context);
  return signer.ok ? signOrderAs(signer.value, config.run, member, action) : signer;
}

/** Signs an order as this authority, for the cluster of the local agent. */
export async function signOrderAs(
  signer: Signer,
  runDir: string,
  member: string,
  action: 'forget' | 'leave',
): Promise<OrderResult> {
  const status = await callAgent(runDir, 'GET /v1/status');
  if (!status.ok) return status;
  const { signLeaveOrder, signOrder } = await import('@hedgerow/core/internal/entries');
  const sign = action === 'leave' ? signLeaveOrder : signOrder;
  return ok({ order: encodeOrder(sign(status.value.network, signer, member)) });
}

/** Encodes an order's signature as base64, for the API. */
export function encodeOrder<T extends Order>(order: T): WithBase64Signature<T> {
  return { ...order, signature: Buffer.from(order.signature).toString('base64') };
}
