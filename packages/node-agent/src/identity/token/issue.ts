/** Makes a token on a member. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { MemberId, NetworkId, Signer } from '@hedgerow/core/crypto';
import type { TokenWish } from '../../contract/tokens.ts';
import { type Invitation, signInvitation } from './invitation.ts';
import { decodeToken, encodeToken, type JoinToken, maxDialAddresses } from './token.ts';

/** How long a token is good when nobody says otherwise. */
const defaultTokenTtlMs = 86_400_000;
/** A year: nobody should have to remember a token for longer. */
export const maxTokenTtlMs: number = 365 * 86_400_000;

/** Who makes it, where and when. */
interface Issuer {
  readonly network: NetworkId;
  /** Signs for an authority, or for a member that may admit others. */
  readonly signer: Signer;
  /** The member that counts its uses. */
  readonly counter: MemberId;
  readonly nowMs: number;
}

/** Invites whoever has the key of `bearer`, or the one member of the wish. */
export function invite(
  { network, signer, counter, nowMs }: Issuer,
  bearer: MemberId,
  { ttlMs = defaultTokenTtlMs, uses, role = 'member', member }: TokenWish,
): Uint8Array {
  const invitation: Invitation = {
    network,
    id: bearer,
    role,
    madeAtMs: nowMs,
    expiresAtMs: nowMs + ttlMs,
    ...(uses === undefined ? {} : { uses: { most: uses, counter } }),
    ...(member === undefined ? {} : { member }),
  };
  return signInvitation(signer, invitation);
}

/** The text of a token, with the first 32 addresses. Refused without an address, as nobody could join by it: `no-address`. */
export function tokenText(contents: JoinToken): Result<string> {
  const { dial } = contents;
  if (dial.length === 0) {
    return refuse(
      'no-address',
      'Cannot create a token: this host has no address that other nodes can connect to. Start the ' +
        'agent with `advertise`, as in /ip4/ADDRESS/tcp/PORT.',
    );
  }
  return ok(encodeToken({ ...contents, dial: dial.slice(0, maxDialAddresses) }));
}

const loopback = /^\/(ip4\/127\.|ip6\/::1\/|dns[46]?\/localhost\/)/;

/** Warns if only this host can use the token. */
export function tokenWarnings(text: string): readonly string[] {
  const token = decodeToken(text);
  if (!token.ok || !token.value.dial.every((address) => loopback.test(address))) return [];
  return [
    'the token works on this host only: it has no address that other hosts can connect to. Set ' +
      '`advertise` to an address on which this agent listens (see `listen`), as in ' +
      '/ip4/ADDRESS/tcp/PORT.',
  ];
}
