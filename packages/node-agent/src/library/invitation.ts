/**
 * Passes the authority key to each invited replica. Only a founder or an authority can appoint the members that admit
 * others, so without that key a cluster could not outlive its first replicas.
 *
 * An invitation is a join token, a dot, and a voucher. A sponsor exchanges the voucher for the key only while the token
 * is valid.
 */
import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { must, ok, type Result, refuse } from '@hedgerow/core';
import { encodeEntry, signAdmission } from '@hedgerow/core/internal/entries';
import type { Agent } from '../contract/agent.ts';
import {
  type AgentKey,
  loadAuthorityKey,
  signerOf,
  writeKey,
} from '../member/identity/keys/index.ts';
import {
  decodeToken,
  maxTokenTtlMs,
  tokenText,
  voucherBytes,
  voucherFor,
} from '../member/identity/token/index.ts';
import { withMemberId } from '../member/machine/announcement.ts';
import { authorityKeyPath } from '../member/store/index.ts';

/** A replica's state directory, and the encoded genesis that it stores. */
export interface Membership {
  readonly stateDir: string;
  readonly genesis: Uint8Array;
  /** The configured addresses of other replicas, from `peers` and `replicas`. */
  readonly peers: readonly string[];
}

/** A parsed invitation. A plain join token has no `voucher`. */
export interface Invitation {
  readonly token: string;
  readonly network: string;
  readonly voucher?: Uint8Array;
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
  if (!token.ok) return token;
  const decoded = must(decodeToken(token.value));
  const dial = [...new Set([...decoded.dial, ...furtherAddresses(agent, membership)])];
  const text = tokenText({ ...decoded, dial });
  if (!text.ok || key.value === undefined) return text;
  const voucher = voucherFor(key.value, decoded.invitation.id);
  return ok(`${text.value}.${Buffer.from(voucher).toString('base64url')}`);
}

/** An invitation names at most this many other members, and as many configured addresses. */
const maxFurtherAddresses = 6;

/**
 * Where a new replica can join while this one is off. A token names only connected sponsors, but a member that is off
 * now, or has only just joined, may be the one that runs then.
 */
function furtherAddresses(agent: Agent, { peers }: Membership): readonly string[] {
  const ofMembers = agent
    .members()
    .filter(({ member, isGone }) => member !== agent.member && !isGone)
    .toSorted((a, b) => Number(b.connected) - Number(a.connected))
    .toSorted((a, b) => Number(a.ephemeral ?? false) - Number(b.ephemeral ?? false))
    .flatMap(({ member, dial: [first] = [] }) => (first ? withMemberId(first, member) : []));
  return [...ofMembers.slice(0, maxFurtherAddresses), ...peers.slice(0, maxFurtherAddresses)];
}

/** Parses an invitation or a join token. Codes: `token-...`. */
export function parseInvitation(text: string): Result<Invitation> {
  const [token = '', suffix] = text.trim().split('.');
  const decoded = decodeToken(token);
  if (!decoded.ok && decoded.error.code === 'token-malformed')
    return refuse(
      'token-malformed',
      '`join` is not a complete invitation. Pass the whole result of invite(), from a running peer or replica of the cluster.',
    );
  if (!decoded.ok) return decoded;
  const { network } = decoded.value.invitation;
  if (suffix === undefined) return ok({ token, network });
  const voucher = Buffer.from(suffix, 'base64url');
  return voucher.length === voucherBytes
    ? ok({ token, network, voucher })
    : refuseDamagedInvitation();
}

/** Stores the authority key, unless the directory has one. Code: `key-io`. */
export function storeAuthorityKey(stateDir: string, key: AgentKey): Result<void> {
  const path = authorityKeyPath(stateDir);
  return existsSync(path) ? ok(undefined) : writeKey(path, key);
}

/** Code: `token-malformed`. */
export function refuseDamagedInvitation(): Result<never> {
  return refuse(
    'token-malformed',
    'The invitation in `join` is incomplete or damaged. Copy it again, or call invite() on a running replica.',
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
  if (!key.ok && key.error.code === 'key-malformed')
    return refuse(
      'key-malformed',
      `${authorityKeyPath(stateDir)} is damaged. Copy that file from another member.`,
    );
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
