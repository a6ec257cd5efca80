/**
 * A donor grants nothing more to a member that leaves a grant unaccepted. Grants are accepted in order and cannot be
 * cancelled, so every further one would be unusable too. The rule needs no cooperation.
 */
import type { MemberId } from '../../crypto/types.ts';
import { answerTimeoutMs } from '../members/index.ts';
import { estateOf, type Turn } from '../state/index.ts';
import { isAcknowledgementPending } from '../writes/index.ts';
import { grantPartnerState } from './partners.ts';

/** Records which grant a member must accept next, and since when this node has waited for that. */
export function trackOldestGrant(turn: Turn, member: MemberId): void {
  const { state, env } = turn;
  const partner = grantPartnerState(turn, member);
  const oldest = estateOf(state).outbox.find(
    ({ to, counter }) => to === member && !isAcknowledgementPending(state, to, counter),
  );
  if (oldest?.counter === partner.oldestGrant?.counter) return;
  partner.oldestGrant = oldest && { counter: oldest.counter, sinceMs: env.nowMs };
}

/** True if a member has left its oldest grant unaccepted for longer than an acceptance takes. */
export function hasStalledGrant(turn: Turn, member: MemberId): boolean {
  const { state, env } = turn;
  trackOldestGrant(turn, member);
  const { sinceMs = env.nowMs } = grantPartnerState(turn, member).oldestGrant ?? {};
  return env.nowMs - sinceMs >= answerTimeoutMs(state, member, 'grant');
}
