/** Issues join tokens: signs their invitations, and encodes them as text. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { MemberId, NetworkId, Signer } from '@hedgerow/core/internal/crypto';
import type { TokenOptions } from '../../../contract/tokens.ts';
import { type Invitation, signInvitation } from './invitation.ts';
import { decodeToken, encodeToken, type JoinToken, maxDialAddresses } from './token.ts';

/** The default lifetime of a token: 24 hours. */
const defaultTokenTtlMs = 86_400_000;
/** The longest lifetime of a token: one year, so that operators need not keep track of older ones. */
export const maxTokenTtlMs: number = 365 * 86_400_000;

/** The issuer of an invitation, with its cluster and current time. */
interface Issuer {
  readonly network: NetworkId;
  /** Signs for an authority, or for a member that may admit others. */
  readonly signer: Signer;
  /** The member that counts the token's uses. */
  readonly counter: MemberId;
  readonly nowMs: number;
}

/** Signs an invitation for the holder of the key `bearer`, or only for `member` if that option is set. */
export function invite(
  { network, signer, counter, nowMs }: Issuer,
  bearer: MemberId,
  { ttlMs = defaultTokenTtlMs, uses, role = 'member', member }: TokenOptions,
): Uint8Array {
  const invitation: Invitation = {
    network,
    id: bearer,
    role,
    madeAtMs: nowMs,
    expiresAtMs: nowMs + ttlMs,
    ...(uses === undefined ? {} : { uses: { max: uses, counter } }),
    ...(member === undefined ? {} : { member }),
  };
  return signInvitation(signer, invitation);
}

/**
 * Encodes a token with the first 32 of its addresses. Code: `no-address` if it has none, since no node could join with
 * it.
 */
export function tokenText(contents: JoinToken): Result<string> {
  const { dial } = contents;
  if (dial.length === 0) {
    return refuse(
      'no-address',
      'Cannot create a token: this host has no address that other hosts can connect to. Start the ' +
        'agent with `advertise`, as in /ip4/ADDRESS/tcp/PORT.',
    );
  }
  return ok(encodeToken({ ...contents, dial: dial.slice(0, maxDialAddresses) }));
}

const loopbackPattern = /^\/(ip4\/127\.|ip6\/::1\/|dns[46]?\/localhost\/)/;

/** Returns a warning if the token has only loopback addresses, so that no other host can join with it. */
export function tokenWarnings(text: string): readonly string[] {
  const token = decodeToken(text);
  if (!token.ok || !token.value.dial.every((address) => loopbackPattern.test(address))) return [];
  return [
    'the token works on this host only: it has no address that other hosts can connect to. Set ' +
      '`advertise` to an address on which this agent listens (see `listen`), as in ' +
      '/ip4/ADDRESS/tcp/PORT.',
  ];
}
