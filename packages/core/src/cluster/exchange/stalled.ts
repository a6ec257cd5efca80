/**
 * A donor grants nothing more to a member that leaves a grant unaccepted. Grants are accepted in order and cannot be
 * cancelled, so every further one would be unusable too. The rule needs no cooperation, so it also covers agents up to
 * 0.2.1, which keep requesting.
 */
import type { MemberId } from '../../crypto/types.ts';
import { answerMs } from '../members/index.ts';
import { estateOf, type Turn } from '../state/index.ts';
import { isAcknowledging } from '../writes/index.ts';
import { partnerOf } from './partners.ts';

/** Records which grant a member must accept next, and since when this node has waited for that. */
export function watchOldestGrant(turn: Turn, member: MemberId): void {
  const { state, env } = turn;
  const partner = partnerOf(turn, member);
  const oldest = estateOf(state).outbox.find(
    ({ to, counter }) => to === member && !isAcknowledging(state, to, counter),
  );
  if (oldest?.counter === partner.oldestGrant?.counter) return;
  partner.oldestGrant = oldest && { counter: oldest.counter, sinceMs: env.nowMs };
}

/** True if a member has left its oldest grant unaccepted for longer than an acceptance takes. */
export function isStalled(turn: Turn, member: MemberId): boolean {
  const { state, env } = turn;
  watchOldestGrant(turn, member);
  const { sinceMs = env.nowMs } = partnerOf(turn, member).oldestGrant ?? {};
  return env.nowMs - sinceMs >= answerMs(state, member, 'grant');
}
