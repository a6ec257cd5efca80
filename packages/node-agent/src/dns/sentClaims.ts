/** The form in which members send each other their claims on DNS names. It has ages, because their clocks may differ. */
import type { NameClaim } from './claims.ts';
import { isDnsName, truncateToBytes } from './names.ts';

/** `goneMs` says for how long no container of the project has had the name. */
export type SentClaim = Omit<NameClaim, 'goneAt'> & { readonly goneMs?: number | undefined };

/** The most claims in one reply. */
export const maxSentClaims = 500;

/** Selects the claims that fit in `maxBytes`: first those on contested names, then those that have ended. */
export function claimsToSend(
  claims: readonly NameClaim[],
  nowMs: number,
  maxBytes: number,
): readonly SentClaim[] {
  const byName = Map.groupBy(claims, ({ name }) => name);
  const rankOf = ({ name, goneAt }: NameClaim): number => {
    if (byName.get(name)?.length !== 1) return 0;
    return goneAt === undefined ? 2 : 1;
  };
  // Omit a claim that ends in the future, because the clock was set back and its age is unknown.
  const nonFutureClaims = claims.filter(({ goneAt = nowMs }) => goneAt <= nowMs);
  const sent = nonFutureClaims
    .sort((a, b) => rankOf(a) - rankOf(b))
    .slice(0, maxSentClaims)
    .map(({ goneAt, ...claim }) =>
      goneAt === undefined ? claim : { ...claim, goneMs: nowMs - goneAt },
    );
  return truncateToBytes(sent, maxBytes);
}

/** Dates another member's claims by this host's clock, and omits those with invalid names. */
export function receivedClaims(sent: readonly SentClaim[], nowMs: number): readonly NameClaim[] {
  return sent
    .filter(({ name }) => isDnsName(name))
    .map(({ goneMs, ...claim }) =>
      goneMs === undefined ? claim : { ...claim, goneAt: nowMs - goneMs },
    );
}
