// The key on disk: complete or absent, and readable by nobody but its owner. A key that others could read
// is refused, because whoever has it can give this node's addresses away.

import { createCipheriv, createDecipheriv, randomBytes, scryptSync } from 'node:crypto';
import { lstatSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { geteuid } from 'node:process';
import { ok, type Refusal, type Result, refuse } from '@hedgerow/core';
import { fileErrorText } from '../../support/fileErrorText.ts';
import { type AgentKey, keyFromBytes, keyToBytes } from './agentKey.ts';

/** Why a key could not be read. */
type KeyFault =
  | 'key-missing'
  | 'key-permissions'
  | 'key-owner'
  | 'key-malformed'
  | 'key-io'
  /** It is closed by a passphrase, and none was given. */
  | 'key-sealed'
  | 'key-passphrase';

/** What a key is for, and so what it means when something is wrong with its file. */
interface Use {
  readonly missing: string;
  readonly malformed: string;
  readonly seen: string;
}

const ofNode: Use = {
  missing: '',
  malformed:
    'Without its key this node cannot act as the same member: restore the file, or move the state directory away and join again.',
  seen: 'other users may have read it, and could impersonate this node. If none did, repair it with:',
};

const ofAuthority: Use = {
  missing:
    ' "hedgerow init" wrote the authority key to authority.key in the state directory of the first ' +
    'node: specify its current path with `authorityKey`.',
  malformed: 'Specify the file that "hedgerow init" wrote, or a copy of it, with `authorityKey`.',
  seen: 'other users may have read it, and could admit or revoke members of this cluster. If none did, repair it with:',
};

/** An Ed25519 key takes 68 bytes; more than this is some other file. */
const maxKeyBytes = 1024;

/**
 * Writes a new key file, 0600 and durable. Never overwrites.
 * Codes: `key-exists`, `key-io`.
 */
export function writeKey(path: string, key: AgentKey): Result<void> {
  return writeNew(path, keyToBytes(key));
}

/**
 * Closes the key of an authority by a passphrase, or by another one. The file has the old or the new bytes, never neither.
 * Codes: `key-exists`, `key-io`.
 */
export function sealKey(path: string, key: AgentKey, passphrase: string): Result<void> {
  const next = `${path}.new`;
  // Of an earlier attempt that was killed.
  rmSync(next, { force: true });
  const written = writeNew(next, seal(keyToBytes(key), passphrase));
  if (!written.ok) return written;
  try {
    renameSync(next, path);
    return ok(undefined);
  } catch (error) {
    rmSync(next, { force: true });
    return refuse('key-io', `${path} could not be replaced: ${fileErrorText(error)}.`);
  }
}

function writeNew(path: string, bytes: Uint8Array): Result<void> {
  try {
    writeFileSync(path, bytes, { flag: 'wx', mode: 0o600, flush: true });
    return ok(undefined);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') {
      return refuse('key-exists', `A key already exists at ${path}. It is never overwritten.`);
    }
    return refuse('key-io', `The key could not be written to ${path}: ${fileErrorText(error)}.`);
  }
}

/** Reads the key of a node, and refuses one that others own or can read. */
export function loadKey(path: string): Result<AgentKey, Refusal<KeyFault>> {
  return load(path, ofNode);
}

/** Reads the key of an authority: who has it says who is a member. Refused as that of a node is. */
export function loadAuthorityKey(
  path: string,
  passphrase?: string,
): Result<AgentKey, Refusal<KeyFault>> {
  return load(path, ofAuthority, passphrase);
}

function load(path: string, use: Use, passphrase?: string): Result<AgentKey, Refusal<KeyFault>> {
  try {
    const refusal = checkKeyFile(path, use);
    if (refusal !== undefined) return refusal;
    return keyIn(readFileSync(path), path, use, passphrase);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT')
      return refuse('key-missing', `There is no key at ${path}.${use.missing}`);
    return refuse('key-io', `The key at ${path} could not be read: ${fileErrorText(error)}.`);
  }
}

/** The key of an authority from the content of its file, or from the base64 of that. `source` names it in messages. */
export function parseAuthorityKey(
  bytes: Buffer,
  source: string,
  passphrase?: string,
): Result<AgentKey, Refusal<KeyFault>> {
  const text = bytes.toString('latin1');
  const raw = /^[\w+/=\s-]+$/.test(text) ? Buffer.from(text, 'base64') : bytes;
  return keyIn(raw, source, ofAuthority, passphrase);
}

function keyIn(
  bytes: Uint8Array,
  source: string,
  use: Use,
  passphrase: string | undefined,
): Result<AgentKey, Refusal<KeyFault>> {
  if (isSealed(bytes)) return openSealed(source, bytes, passphrase);
  const key = keyFromBytes(bytes);
  if (key !== undefined) return ok(key);
  return refuse(
    'key-malformed',
    `${source} is not an Ed25519 private key in libp2p format. ${use.malformed}`,
  );
}

function openSealed(
  path: string,
  sealed: Uint8Array,
  passphrase: string | undefined,
): Result<AgentKey, Refusal<KeyFault>> {
  if (passphrase === undefined) {
    return refuse(
      'key-sealed',
      `The key in ${path} is encrypted: supply its passphrase with \`passphrase\`.`,
    );
  }
  const bytes = unseal(sealed, passphrase);
  const key = bytes === undefined ? undefined : keyFromBytes(bytes);
  if (key !== undefined) return ok(key);
  return refuse(
    'key-passphrase',
    `The passphrase for ${path} is wrong, or the file is corrupt. Nothing was changed.`,
  );
}

function checkKeyFile(path: string, use: Use): ReturnType<typeof refuse<KeyFault>> | undefined {
  const stat = lstatSync(path);
  if (!stat.isFile() || stat.size > maxKeyBytes) {
    return refuse(
      'key-malformed',
      `${path} is not a key file: it is not a regular file, or is too large.`,
    );
  }
  const user = geteuid?.();
  if (user !== undefined && stat.uid !== user) {
    return refuse(
      'key-owner',
      `The key ${path} belongs to user ${stat.uid}, and this process runs as user ${user}. Run it as the owner, or ` +
        `change the owner: chown ${user} ${path}`,
    );
  }
  if ((stat.mode & 0o077) !== 0) {
    const mode = (stat.mode & 0o777).toString(8).padStart(4, '0');
    return refuse(
      'key-permissions',
      `The key ${path} has mode ${mode}: ${use.seen} chmod 600 ${path}`,
    );
  }
  return undefined;
}

/** First line of the file. Another way to close it gets another line. */
const mark = Buffer.from('hedgerow-sealed-key/1\n');
const lengths = { salt: 16, nonce: 12, tag: 16 } as const;
const headLength = mark.length + lengths.salt + lengths.nonce + lengths.tag;

/** Some 64 MB and 0.1 to 0.2 seconds a guess. */
const scrypt = { N: 2 ** 16, r: 8, p: 1, maxmem: 2 ** 27 };

/** Are these the bytes of a sealed key? */
export function isSealed(bytes: Uint8Array): boolean {
  return Buffer.from(bytes).subarray(0, mark.length).equals(mark);
}

/**
 * A key behind a passphrase: scrypt (RFC 7914) makes a key of the words, AES-256-GCM closes the bytes with it. A file that was changed, or
 * another passphrase, opens nothing. The bytes, closed by a passphrase. Another text each time.
 */
export function seal(bytes: Uint8Array, passphrase: string): Uint8Array {
  const salt = randomBytes(lengths.salt);
  const nonce = randomBytes(lengths.nonce);
  const cipher = createCipheriv('aes-256-gcm', keyOf(passphrase, salt), nonce).setAAD(mark);
  const closed = Buffer.concat([cipher.update(bytes), cipher.final()]);
  return Buffer.concat([mark, salt, nonce, cipher.getAuthTag(), closed]);
}

/** The bytes that were sealed with this passphrase; undefined for another one, and for a file that was changed. */
export function unseal(sealed: Uint8Array, passphrase: string): Uint8Array | undefined {
  if (!isSealed(sealed) || sealed.length <= headLength) return undefined;
  const rest = Buffer.from(sealed).subarray(mark.length);
  const salt = rest.subarray(0, lengths.salt);
  const nonce = rest.subarray(lengths.salt, lengths.salt + lengths.nonce);
  const tag = rest.subarray(lengths.salt + lengths.nonce, headLength - mark.length);
  const cipher = createDecipheriv('aes-256-gcm', keyOf(passphrase, salt), nonce);
  cipher.setAAD(mark).setAuthTag(tag);
  try {
    return Buffer.concat([cipher.update(rest.subarray(headLength - mark.length)), cipher.final()]);
  } catch {
    return undefined;
  }
}

/** One text in two spellings of Unicode is one passphrase. */
function keyOf(passphrase: string, salt: Uint8Array): Buffer {
  return scryptSync(passphrase.normalize('NFKC'), salt, 32, scrypt);
}
