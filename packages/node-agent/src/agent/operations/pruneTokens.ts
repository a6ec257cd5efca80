/** Keeps the table of join tokens from growing with the cluster's age. */
import { ok, type Result } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/crypto';
import { decodeInvitation } from '../../identity/token/index.ts';
import type { Store, TokenUse } from '../../store/index.ts';

/** A token is kept this long after it expired, so that a clock that runs ahead does not give its uses back. Milliseconds. */
const keptMs = 30 * 86_400_000;

/**
 * Drops the uses by retired members of tokens without a use limit, and tokens that expired long ago and whose members are all
 * retired. Revoked tokens stay.
 */
export function pruneTokens(
  store: Pick<Store, 'tokens' | 'dropTokens'>,
  isRetired: (member: MemberId) => boolean,
  nowMs: number,
): Result<void> {
  const known = store.tokens();
  if (!known.ok) return known;
  const ids: MemberId[] = [];
  const uses: TokenUse[] = [];
  for (const { id, invitation: signed, isRevoked, members } of known.value) {
    const invitation = decodeInvitation(signed)?.invitation;
    if (invitation === undefined) continue;
    const retired = members.filter(isRetired);
    const isOver = nowMs > invitation.expiresAtMs + keptMs && retired.length === members.length;
    if (isOver && !isRevoked) ids.push(id);
    else if (invitation.uses === undefined) for (const member of retired) uses.push([id, member]);
  }
  return ids.length + uses.length === 0 ? ok(undefined) : store.dropTokens(ids, uses);
}
