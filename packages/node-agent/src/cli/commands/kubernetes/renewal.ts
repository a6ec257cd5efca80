/** When the manager replaces the join token. */
import type { MemberReport } from '../../../contract/members.ts';

interface Token {
  /** Where a joining node looks for a sponsor. Each address ends in that sponsor's id. */
  readonly dial: readonly string[];
  readonly invitation: { readonly expiresAtMs: number };
}

const hourMs = 3_600_000;
/** A new token names this many sponsors beside the node that creates it. */
const mostNamed = 3;

/**
 * True once the token is an hour old or half spent, or when a new one would name more reachable sponsors. So nodes can join while
 * the founder, or any other single node, is off. `others` are all members but this node.
 */
export function isRenewalDue(
  { dial, invitation }: Token,
  others: readonly Pick<MemberReport, 'member' | 'name' | 'role' | 'connected' | 'isGone'>[],
  ttlMs: number,
  nowMs: number,
): boolean {
  if (invitation.expiresAtMs - nowMs < ttlMs - Math.min(hourMs, ttlMs / 2)) return true;
  // A member without a name has not announced its addresses yet.
  const sponsors = others.filter(
    ({ role, connected, isGone, name }) => role !== 'member' && connected && !isGone && name !== '',
  );
  const named = sponsors.filter(({ member }) => dial.some((address) => address.endsWith(member)));
  return named.length < Math.min(mostNamed, sponsors.length);
}
