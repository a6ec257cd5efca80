// Key files: complete or absent, and readable only by their owner. A key that other users could read is refused,
// because anyone who has it can grant away this node's addresses.

import { createCipheriv, createDecipheriv, randomBytes, scryptSync } from 'node:crypto';
import { lstatSync, readFileSync } from 'node:fs';
import { geteuid } from 'node:process';
import { ok, type Refusal, type Result, refuse } from '@hedgerow/core';
import { createDurably, writeDurably } from '../../../support/disk.ts';
import { fileErrorText } from '../../../support/fileErrorText.ts';
import { type AgentKey, keyFromBytes, keyToBytes } from './agentKey.ts';

/** Why a key could not be read. */
type KeyFault =
  | 'key-missing'
  | 'key-permissions'
  | 'key-owner'
  | 'key-malformed'
  | 'key-io'
  /** The key is encrypted, and no passphrase was given. */
  | 'key-sealed'
  | 'key-passphrase';

/** The advice in error messages about a key file, which differs between a node's key and an authority's. */
interface KeyAdvice {
  readonly missing: string;
  readonly malformed: string;
  readonly exposed: string;
}

const nodeKeyAdvice: KeyAdvice = {
  missing: '',
  malformed:
    'Without its key this host cannot act as the same member: restore the file, or move the state directory away and join again.',
  exposed:
    'other users may have read it, and could impersonate this host. If none did, repair it with:',
};

const authorityKeyAdvice: KeyAdvice = {
  missing:
    ' Run this command on the first host, where "hedgerow up" or "hedgerow init" wrote authority.key to the state ' +
    'directory. If you have moved that key, specify its path with `authorityKey`.',
  malformed:
    'Specify the file that "hedgerow up" or "hedgerow init" wrote, or a copy of it, with `authorityKey`.',
  exposed:
    'other users may have read it, and could admit or revoke hosts of this cluster. If none did, repair it with:',
};

/** The size limit of a key file. An Ed25519 key takes 68 bytes, so a file above the limit cannot be a key. */
const maxKeyBytes = 1024;

/**
 * Writes a new key file, 0600 and durable. Never overwrites.
 * Codes: `key-exists`, `key-io`.
 */
export function writeKey(path: string, key: AgentKey): Result<void> {
  try {
    createDurably(path, keyToBytes(key), 0o600);
    return ok(undefined);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') {
      return refuse('key-exists', `A key already exists at ${path}. It is never overwritten.`);
    }
    return refuse('key-io', `The key could not be written to ${path}: ${fileErrorText(error)}.`);
  }
}

/**
 * Encrypts an authority's key file with a passphrase, or changes the passphrase. Replaces the file atomically. Code:
 * `key-io`.
 */
export function encryptKeyFile(path: string, key: AgentKey, passphrase: string): Result<void> {
  try {
    writeDurably(path, encrypt(keyToBytes(key), passphrase), 0o600);
    return ok(undefined);
  } catch (error) {
    return refuse('key-io', `${path} could not be replaced: ${fileErrorText(error)}.`);
  }
}

/** Reads the key of a node, and refuses one that others own or can read. */
export function loadKey(path: string): Result<AgentKey, Refusal<KeyFault>> {
  return loadKeyFile(path, nodeKeyAdvice);
}

/** Reads an authority's key, which controls membership. Applies the same file checks as `loadKey`. */
export function loadAuthorityKey(
  path: string,
  passphrase?: string,
): Result<AgentKey, Refusal<KeyFault>> {
  return loadKeyFile(path, authorityKeyAdvice, passphrase);
}

function loadKeyFile(
  path: string,
  advice: KeyAdvice,
  passphrase?: string,
): Result<AgentKey, Refusal<KeyFault>> {
  try {
    const refusal = checkKeyFile(path, advice);
    if (refusal !== undefined) return refusal;
    return parseKey(readFileSync(path), path, advice, passphrase);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT')
      return refuse('key-missing', `There is no key at ${path}.${advice.missing}`);
    return refuse('key-io', `The key at ${path} could not be read: ${fileErrorText(error)}.`);
  }
}

/**
 * Parses an authority's key from the content of its file, which may be encoded as base64. `source` says in error
 * messages where the content came from.
 */
export function parseAuthorityKey(
  bytes: Buffer,
  source: string,
  passphrase?: string,
): Result<AgentKey, Refusal<KeyFault>> {
  const text = bytes.toString('latin1');
  const raw = /^[\w+/=\s-]+$/.test(text) ? Buffer.from(text, 'base64') : bytes;
  return parseKey(raw, source, authorityKeyAdvice, passphrase);
}

function parseKey(
  bytes: Uint8Array,
  source: string,
  advice: KeyAdvice,
  passphrase: string | undefined,
): Result<AgentKey, Refusal<KeyFault>> {
  if (isEncrypted(bytes)) return decryptKey(source, bytes, passphrase);
  const key = keyFromBytes(bytes);
  if (key !== undefined) return ok(key);
  return refuse(
    'key-malformed',
    `${source} is not an Ed25519 private key in libp2p format. ${advice.malformed}`,
  );
}

function decryptKey(
  path: string,
  encrypted: Uint8Array,
  passphrase: string | undefined,
): Result<AgentKey, Refusal<KeyFault>> {
  if (passphrase === undefined) {
    return refuse(
      'key-sealed',
      `The key in ${path} is encrypted: supply its passphrase with \`passphrase\`.`,
    );
  }
  const bytes = decrypt(encrypted, passphrase);
  const key = bytes === undefined ? undefined : keyFromBytes(bytes);
  if (key !== undefined) return ok(key);
  return refuse(
    'key-passphrase',
    `The passphrase for ${path} is wrong, or the file is corrupt. Nothing was changed.`,
  );
}

function checkKeyFile(
  path: string,
  advice: KeyAdvice,
): ReturnType<typeof refuse<KeyFault>> | undefined {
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
      `The key ${path} has mode ${mode}: ${advice.exposed} chmod 600 ${path}`,
    );
  }
  return undefined;
}

/** The first line of an encrypted key file. A different encryption scheme needs a different line. */
const magicHeader = Buffer.from('hedgerow-sealed-key/1\n');
const fieldLengths = { salt: 16, nonce: 12, tag: 16 } as const;
const headerLength = magicHeader.length + fieldLengths.salt + fieldLengths.nonce + fieldLengths.tag;

/** The parameters of scrypt. They make each guess of the passphrase cost about 64 MB and 0.1 to 0.2 seconds. */
const scryptParameters = { N: 2 ** 16, r: 8, p: 1, maxmem: 2 ** 27 };

/** True if the bytes are a key that is encrypted with a passphrase. */
export function isEncrypted(bytes: Uint8Array): boolean {
  return Buffer.from(bytes).subarray(0, magicHeader.length).equals(magicHeader);
}

/**
 * Encrypts the bytes with AES-256-GCM, under a key that scrypt (RFC 7914) derives from the passphrase. Salt and nonce
 * are random, so the result differs each time. Decryption fails for a modified file or a wrong passphrase.
 */
export function encrypt(bytes: Uint8Array, passphrase: string): Uint8Array {
  const salt = randomBytes(fieldLengths.salt);
  const nonce = randomBytes(fieldLengths.nonce);
  const cipher = createCipheriv('aes-256-gcm', deriveKey(passphrase, salt), nonce).setAAD(
    magicHeader,
  );
  const ciphertext = Buffer.concat([cipher.update(bytes), cipher.final()]);
  return Buffer.concat([magicHeader, salt, nonce, cipher.getAuthTag(), ciphertext]);
}

/** Decrypts the result of `encrypt`. Undefined if the passphrase is wrong or the file was modified. */
export function decrypt(encrypted: Uint8Array, passphrase: string): Uint8Array | undefined {
  if (!isEncrypted(encrypted) || encrypted.length <= headerLength) return undefined;
  const rest = Buffer.from(encrypted).subarray(magicHeader.length);
  const salt = rest.subarray(0, fieldLengths.salt);
  const nonce = rest.subarray(fieldLengths.salt, fieldLengths.salt + fieldLengths.nonce);
  const tag = rest.subarray(
    fieldLengths.salt + fieldLengths.nonce,
    headerLength - magicHeader.length,
  );
  const cipher = createDecipheriv('aes-256-gcm', deriveKey(passphrase, salt), nonce);
  cipher.setAAD(magicHeader).setAuthTag(tag);
  try {
    return Buffer.concat([
      cipher.update(rest.subarray(headerLength - magicHeader.length)),
      cipher.final(),
    ]);
  } catch {
    return undefined;
  }
}

/** Derives the encryption key. Normalizes first, so that equivalent Unicode spellings are the same passphrase. */
function deriveKey(passphrase: string, salt: Uint8Array): Buffer {
  return scryptSync(passphrase.normalize('NFKC'), salt, 32, scryptParameters);
}
