/** What a member keeps of the last token that it was given after its join. It keeps none of the token's secrets. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import * as z from 'zod';
import { type DecodedToken, decodeInvitation, decodeToken } from '../identity/token/index.ts';
import type { Store } from '../store/index.ts';

const latestTokenNoteName = 'latest token';
/** This is enough for the addresses of two tokens. */
const maxAddresses = 64;

/** Where members were when a token was created. */
export interface TokenContacts {
  readonly dial: readonly string[];
  /** The sponsors in `dial`, and the key that signed the token. */
  readonly named: readonly MemberId[];
  readonly madeAtMs: number;
  readonly expiresAtMs: number;
}

const contactsSchema = z.object({
  dial: z.array(z.string()),
  named: z.array(z.string()),
  madeAtMs: z.number(),
  expiresAtMs: z.number(),
});

/** The member id at the end of a multiaddr. */
export function memberInMultiaddr(address: string): MemberId | undefined {
  return /\/p2p\/(\w+)$/.exec(address)?.[1];
}

/** Reads a token of this member's cluster. Codes: those of a token, and `token-network`. */
export function readOwnToken({ identity }: Store, text: string): Result<DecodedToken> {
  const token = decodeToken(text);
  if (!token.ok || token.value.invitation.network === identity.network) return token;
  return refuse(
    'token-network',
    `This token is for cluster ${token.value.invitation.network}, but this host belongs to ${identity.network}. Nothing was changed; use a token ` +
      "from this host's cluster.",
  );
}

/**
 * Returns the contacts after a token. It replaces the stored one, unless it is older: the token that a configuration
 * passes at every start must not displace a new one. An older token adds only its addresses.
 * A token's time has whole seconds, so two of the same second both count.
 */
export function mergeTokenContacts(
  store: Store,
  { dial, signed, invitation }: DecodedToken,
): TokenContacts {
  const { madeAtMs, expiresAtMs } = invitation;
  const keys = new Set([...dial.map(memberInMultiaddr), decodeInvitation(signed)?.issuer]);
  const membersInToken = [...keys].filter((key) => key !== undefined);
  const stored = loadContacts(store);
  if (stored === undefined || madeAtMs > stored.madeAtMs)
    return { dial, named: membersInToken, madeAtMs, expiresAtMs };
  const merged = { ...stored, dial: union(stored.dial, dial) };
  if (madeAtMs < stored.madeAtMs) return merged;
  const untilMs = Math.max(stored.expiresAtMs, expiresAtMs);
  return { ...merged, named: union(stored.named, membersInToken), expiresAtMs: untilMs };
}

function union(first: readonly string[], second: readonly string[]): readonly string[] {
  return [...new Set([...first, ...second])].slice(-maxAddresses);
}

/** Stores the contacts for later starts. Codes: `storage-...`. */
export function storeContacts(store: Store, contacts: TokenContacts): Result<void> {
  const [text, stored] = [JSON.stringify(contacts), store.note(latestTokenNoteName)];
  return stored.ok && stored.value === text
    ? ok(undefined)
    : store.putNotes({ [latestTokenNoteName]: text });
}

/** The stored contacts. Undefined if there are none, or if they are unreadable. */
export function loadContacts(store: Store): TokenContacts | undefined {
  const stored = store.note(latestTokenNoteName);
  if (!stored.ok || stored.value === undefined) return undefined;
  try {
    return contactsSchema.parse(JSON.parse(stored.value));
  } catch {
    return undefined;
  }
}
