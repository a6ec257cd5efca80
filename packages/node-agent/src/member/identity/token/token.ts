/**
 * A join token: one line of text with all that a node needs to find a cluster, connect to it and be admitted.
 *
 * `hedgerow2-` and base64url of CBOR `[psk (32 bytes), dial addresses, invitation, bearer (32 bytes, or null),
 * checksum]`. The checksum is the first 4 bytes of SHA-256 over CBOR of the other four. It detects a truncated or
 * mistyped token, and authenticates nothing: the keys in the token are the secret.
 */
import { createHash } from 'node:crypto';
import { ok, type Result, refuse } from '@hedgerow/core';
import { decode, encode } from 'cborg';
import * as z from 'zod';
import { decodeInvitation, type Invitation, maxInvitationBytes } from './invitation.ts';

/** The contents of a token. */
export interface JoinToken {
  /** The cluster's pre-shared key, 32 bytes. Secret. */
  readonly psk: Uint8Array;
  /** The 1 to 32 multiaddrs at which the joining node can reach members. */
  readonly dial: readonly string[];
  /** The signed invitation, which the joining node presents to a sponsor. */
  readonly signed: Uint8Array;
  /** The secret 32-byte seed of the bearer key, with which any node may join. Absent in a token for one member. */
  readonly bearer?: Uint8Array;
}

/** A decoded token, with the terms of its invitation. */
export interface DecodedToken extends JoinToken {
  readonly invitation: Invitation;
}

/**
 * The length limit of an address in a token. It fits a multiaddr with a DNS name and a member id, because a joining
 * node must accept every address that a member may advertise.
 */
const maxAddressChars = 400;

/** The maximum number of addresses in a token. */
export const maxDialAddresses = 32;

const tokenFormatVersion = 2;
const tokenPrefix = `hedgerow${tokenFormatVersion}-`;
const maxTokenCharacters = 24 * 1024;
/** The number of lines of the longest token when it is wrapped at 24 columns. */
const maxWrappedLines = 1024;

const bytes32 = z.instanceof(Uint8Array).refine((bytes) => bytes.length === 32);
const tokenSchema = z.tuple([
  bytes32,
  z.array(z.string().min(1).max(maxAddressChars)).min(1).max(maxDialAddresses),
  z.instanceof(Uint8Array).refine((bytes) => bytes.length <= maxInvitationBytes),
  bytes32.nullable(),
  z.instanceof(Uint8Array).refine((bytes) => bytes.length === 4),
]);

/** The text of a token. */
export function encodeToken({ psk, dial, signed, bearer }: JoinToken): string {
  const fields = [psk, [...dial], signed, bearer ?? null];
  return tokenPrefix + Buffer.from(encode([...fields, checksum(fields)])).toString('base64url');
}

/**
 * The last token in a text, without what surrounds or interrupts it: quotes, other output, and the line breaks of a terminal
 * or an email. If no complete token is there, returns the part that looks like one, or else the trimmed text.
 */
export function findToken(text: string): string {
  const starts = [...text.matchAll(/(?<![\w-])hedgerow\d+-(h[A-Z])?/g)];
  // Prefer a match whose prefix is followed by "h" and a capital letter. Every token begins that way, unlike a host
  // name such as hedgerow2-a.
  const start = starts.findLast(([, body]) => body !== undefined) ?? starts.at(-1);
  return start === undefined ? text.trim() : joinWrappedLines(text.slice(start.index));
}

/** Reassembles a token that was wrapped over several lines, by appending words until the result decodes. */
function joinWrappedLines(text: string): string {
  let token = '';
  for (const word of text.split(/[\s\\>\u200b]+/, maxWrappedLines)) {
    const [piece = ''] = /^[\w-]*/.exec(word) ?? [];
    token += piece;
    if (piece !== word || token.length > maxTokenCharacters) break;
    if (decodeFields(token.slice(tokenPrefix.length)) !== undefined) break;
  }
  return token;
}

/** Reads a token out of a text, as `findToken` does. Refusals: `token-malformed`, `token-version`, `token-truncated`. */
export function decodeToken(text: string): Result<DecodedToken> {
  const foundToken = findToken(text);
  if (!foundToken.startsWith(tokenPrefix)) return refuseUnknownFormat(foundToken);
  const body = foundToken.slice(tokenPrefix.length);
  if (foundToken.length > maxTokenCharacters) {
    return refuse(
      'token-malformed',
      `This token is ${foundToken.length} characters long; the limit is ${maxTokenCharacters}.`,
    );
  }
  const fields = decodeFields(body);
  if (fields === undefined) return refuseTruncated('is incomplete');
  const [psk, dial, signed, bearer, sum] = fields;
  if (!Buffer.from(checksum([psk, dial, signed, bearer])).equals(sum)) {
    return refuseTruncated('does not match its checksum');
  }
  const decoded = decodeInvitation(signed);
  if (decoded === undefined) {
    return refuse(
      'token-malformed',
      'This token contains no valid invitation. Run "hedgerow token create" on a host of the cluster to get a new one.',
    );
  }
  const { invitation } = decoded;
  return ok({ psk, dial, signed, invitation, ...(bearer === null ? {} : { bearer }) });
}

function decodeFields(body: string): z.infer<typeof tokenSchema> | undefined {
  try {
    const parsed = tokenSchema.safeParse(decode(Buffer.from(body, 'base64url'), { strict: true }));
    return parsed.success ? parsed.data : undefined;
  } catch {
    return undefined;
  }
}

function checksum(fields: readonly unknown[]): Uint8Array {
  return Uint8Array.from(createHash('sha256').update(encode(fields)).digest().subarray(0, 4));
}

function refuseUnknownFormat(text: string): Result<never> {
  if (text === '') {
    return refuse('token-malformed', 'There is no token: the input is empty.');
  }
  const otherVersion = /^hedgerow(\d+)-/.exec(text)?.[1];
  if (otherVersion !== undefined) {
    return refuse(
      'token-version',
      `This token has format ${otherVersion}, and this program reads format ${tokenFormatVersion}. Use the same release of Hedgerow on all hosts.`,
    );
  }
  return refuse(
    'token-malformed',
    `This is not a join token: a token begins with "${tokenPrefix}". Copy it from the output of "hedgerow up", "hedgerow init" or "hedgerow token create" on a host of the cluster.`,
  );
}

function refuseTruncated(what: string): Result<never> {
  return refuse(
    'token-truncated',
    `This token ${what}: it was cut off or mistyped. Copy the whole line again.`,
  );
}
