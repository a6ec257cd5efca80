/**
 * Makes all replicas equal. Only a founder or an authority can appoint the members that admit others, so a cluster could not outlive
 * its first replicas unless the authority key passed from one to the next.
 *
 * An invitation is a join token, a dot, and that key. The key is encrypted under the genesis, which has a random nonce and which a
 * sponsor sends only to a node that it has admitted. An expired invitation is therefore useless to a non-member.
 */
import { createCipheriv, createDecipheriv, hkdfSync, randomBytes } from 'node:crypto';
import { existsSync, renameSync, rmSync } from 'node:fs';
import { ok, type Result, refuse } from '@hedgerow/core';
import { encodeEntry, signAdmission } from '@hedgerow/core/entries';
import { authorityKeyPath } from '../agent/setup/initCluster.ts';
import type { Agent } from '../contract/agent.ts';
import {
  type AgentKey,
  keyFromSeed,
  loadAuthorityKey,
  seedOf,
  signerOf,
  writeKey,
} from '../identity/keys/index.ts';
import { decodeToken, maxTokenTtlMs } from '../identity/token/index.ts';
import { fileErrorText } from '../support/fileErrorText.ts';
import { syncDirectory } from '../support/files.ts';

/** A replica's state directory, and the encoded genesis that it stores. */
export interface Membership {
  readonly stateDir: string;
  readonly genesis: Uint8Array;
}

/** A parsed invitation. A plain join token has no `wrappedKey`. */
export interface Invitation {
  readonly token: string;
  readonly network: string;
  readonly wrappedKey?: Uint8Array;
}

/** AES key wrap, with the initial value that RFC 3394 prescribes. It adds 8 bytes to a seed of 32. */
const wrap = { cipher: 'id-aes256-wrap', iv: Buffer.alloc(8, 0xa6), bytes: 40 };

function wrappingKey(genesis: Uint8Array): Uint8Array {
  return new Uint8Array(hkdfSync('sha256', genesis, '', 'hedgerow invitation', 32));
}

/** See `Ipam.invite`. A replica without the authority key returns a plain join token, if it is a sponsor. */
export function createInvitation(
  agent: Agent,
  membership: Membership,
  options: { readonly ttlMs?: number },
): Result<string> {
  const { ttlMs } = options;
  if (ttlMs !== undefined && !(Number.isInteger(ttlMs) && ttlMs >= 1000 && ttlMs <= maxTokenTtlMs))
    return refuse(
      'bad-option',
      `\`ttlMs\` is ${ttlMs}, but must be a whole number from 1000 to ${maxTokenTtlMs} (one year).`,
    );
  const key = becomeOperator(agent, membership);
  if (!key.ok) return key;
  const token = agent.createToken(options);
  if (!token.ok || key.value === undefined) return token;
  const cipher = createCipheriv(wrap.cipher, wrappingKey(membership.genesis), wrap.iv);
  const wrapped = Buffer.concat([cipher.update(seedOf(key.value)), cipher.final()]);
  return ok(`${token.value}.${wrapped.toString('base64url')}`);
}

/** Parses an invitation or a join token. Codes: `token-...`. */
export function parseInvitation(text: string): Result<Invitation> {
  const [token = '', key] = text.trim().split('.');
  const decoded = decodeToken(token);
  if (!decoded.ok) return decoded;
  const { network } = decoded.value.invitation;
  if (key === undefined) return ok({ token, network });
  const wrappedKey = Buffer.from(key, 'base64url');
  return wrappedKey.length === wrap.bytes ? ok({ token, network, wrappedKey }) : damaged();
}

/** Stores the invitation's authority key, unless the replica has one. Codes: `token-malformed`, `key-io`. */
export function storeAuthorityKey(
  { stateDir, genesis }: Membership,
  { wrappedKey }: Invitation,
): Result<void> {
  const path = authorityKeyPath(stateDir);
  if (wrappedKey === undefined || existsSync(path)) return ok(undefined);
  const key = unwrapKey(genesis, wrappedKey);
  if (!key.ok) return key;
  // Write a draft first, so that a crash leaves no partial key that the next start would keep.
  const draft = `${path}.new`;
  try {
    rmSync(draft, { force: true });
    const written = writeKey(draft, key.value);
    if (!written.ok) return written;
    renameSync(draft, path);
    syncDirectory(stateDir);
    return written;
  } catch (error) {
    return refuse('key-io', `The key could not be written to ${path}: ${fileErrorText(error)}.`);
  }
}

function unwrapKey(genesis: Uint8Array, wrapped: Uint8Array): Result<AgentKey> {
  const decipher = createDecipheriv(wrap.cipher, wrappingKey(genesis), wrap.iv);
  try {
    return ok(keyFromSeed(Buffer.concat([decipher.update(wrapped), decipher.final()])));
  } catch {
    return damaged();
  }
}

function damaged(): Result<never> {
  return refuse(
    'token-malformed',
    'The end of the invitation in `join` is missing or damaged. Copy it again, or call invite() on a running replica.',
  );
}

/**
 * Makes this replica an operator with its authority key, and returns that key. Returns undefined and changes nothing if the key was
 * moved away, protected with a passphrase, or replaced as an authority.
 */
export function becomeOperator(
  agent: Agent,
  { stateDir }: Membership,
): Result<AgentKey | undefined> {
  const key = loadAuthorityKey(authorityKeyPath(stateDir));
  if (!key.ok) return ['key-missing', 'key-sealed'].includes(key.error.code) ? ok(undefined) : key;
  if (!agent.authorities().authorities.some((each) => each.key === key.value.member))
    return ok(undefined);
  const { member, network } = agent;
  if (agent.members().some((each) => each.member === member && each.role === 'operator'))
    return key;
  const admission = signAdmission(signerOf(key.value), {
    network,
    member,
    role: 'operator',
    sequence: Math.floor(Date.now() / 1000),
    salt: randomBytes(16).toString('hex'),
  });
  const published = agent.publishMembership([encodeEntry(admission)]);
  return published.ok ? key : published;
}
