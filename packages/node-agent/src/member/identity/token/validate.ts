/** The checks of an invitation that any member can make. Only its sponsor knows how often it has been used. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { MemberId, NetworkId, Verify } from '@hedgerow/core/internal/crypto';
import type { Admissions } from '@hedgerow/core/internal/membership';
import {
  decodeInvitation,
  type Invitation,
  isSignedByIssuer,
  verifyBearerProof,
} from './invitation.ts';

/** The tolerated difference between the clocks of a token's issuer and the node that checks it. */
const maxClockSkewMs = 600_000;

/** The joining node, and the invitation and proof of possession that it presents. */
interface JoinCredentials {
  readonly member: MemberId;
  readonly signed: Uint8Array;
  readonly proof: Uint8Array | undefined;
}

/** The state of the node that checks the invitation. */
interface ValidationContext {
  readonly network: NetworkId;
  readonly nowMs: number;
  readonly admissions: Pick<Admissions, 'isRevoked' | 'mayAdmit'>;
  readonly verify: Verify;
}

/** The last sentence of the refusals that a new token resolves. */
const newTokenAdvice = 'Create a new one on a founder or a sponsor with: hedgerow token create';

/**
 * Returns the invitation if it allows this member to join. Codes: `token-malformed`, `token-network`, `token-member`,
 * `token-issuer`, `token-revoked`, `token-expired`, `clock`.
 */
export function validateInvitation(
  { member, signed, proof }: JoinCredentials,
  { network, nowMs, admissions, verify }: ValidationContext,
): Result<Invitation> {
  const decoded = decodeInvitation(signed);
  if (decoded === undefined || !isSignedByIssuer(decoded, verify)) {
    return refuse(
      'token-malformed',
      `The token was changed after it was signed. ${newTokenAdvice}`,
    );
  }
  const { invitation, issuer } = decoded;
  if (invitation.network !== network) {
    return refuse('token-network', `The token is for another cluster, ${invitation.network}.`);
  }
  if (!admissions.mayAdmit(issuer, invitation.role)) {
    return refuse(
      'token-issuer',
      `The token was signed by ${issuer}, which is not or no longer allowed to admit a host as ${invitation.role}. ${newTokenAdvice}`,
    );
  }
  if (admissions.isRevoked(invitation.id)) return refuseRevoked(invitation.id);
  const mayUseInvitation =
    invitation.member === undefined
      ? proof !== undefined && verifyBearerProof(invitation.id, member, proof, verify)
      : invitation.member === member;
  if (!mayUseInvitation) return refuse('token-member', wrongBearerText(invitation, member));
  return checkTimes(invitation, nowMs);
}

/** The refusal of a revoked token. */
export function refuseRevoked(token: MemberId): Result<never> {
  return refuse('token-revoked', `The token ${token} was revoked. ${newTokenAdvice}`);
}

/** The error message for a node, `other`, that presents a token without being its bearer or the member that it names. */
export function wrongBearerText({ member }: Invitation, other: MemberId): string {
  if (member === undefined) {
    return 'The token is incomplete. Copy the whole line again.';
  }
  return (
    `This token is for member ${member}, and this host is ${other}. Use it where "hedgerow key" prints that id, ` +
    `or create one for this host with \`member\` ${other}`
  );
}

function checkTimes(invitation: Invitation, nowMs: number): Result<Invitation> {
  const { madeAtMs, expiresAtMs } = invitation;
  if (nowMs > expiresAtMs) {
    return refuse(
      'token-expired',
      `The token expired at ${timeText(expiresAtMs)}; the host that checked it has the time ${timeText(nowMs)}. If that is unexpected, ` +
        `correct the clock there or on the host that created it. ${newTokenAdvice}`,
    );
  }
  if (nowMs < madeAtMs - maxClockSkewMs) {
    return refuse(
      'clock',
      `The token was created at ${timeText(madeAtMs)}, but the host that checked it has the time ${timeText(nowMs)}: one of the two ` +
        'clocks is wrong. Correct it, then create a new token.',
    );
  }
  return ok(invitation);
}

/** Formats a time as ISO 8601, omitting zero milliseconds. */
export function timeText(ms: number): string {
  return new Date(ms).toISOString().replace('.000Z', 'Z');
}
