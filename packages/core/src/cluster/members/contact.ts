/** Whether a member answers right now. A machine that lost power stays connected for many seconds, and a quiet member says nothing for a minute. */
import type { MemberId } from '../../crypto/types.ts';
import { send, sliceOf, type Turn } from '../state/index.ts';

/** A member that has sent something this recently is not probed. Milliseconds, as is the next. */
const recentMs = 1_000;
/** A member that has not answered a probe by then is absent. */
const probeMs = 2_000;

/** Sends a probe if that is needed to tell. The caller asks again while the result is `probing`. */
export function contactWith(turn: Turn, member: MemberId): 'present' | 'probing' | 'absent' {
  const { nowMs } = turn.env;
  const peer = sliceOf(turn.state, 'members').peers.get(member);
  if (peer?.connected !== true) return 'absent';
  const { lastHeardMs = Number.NEGATIVE_INFINITY, probedAtMs } = peer;
  if (nowMs - lastHeardMs < recentMs) return 'present';
  if (probedAtMs !== undefined && probedAtMs > lastHeardMs)
    return nowMs - probedAtMs < probeMs ? 'probing' : 'absent';
  peer.probedAtMs = nowMs;
  // Every release answers this at once from memory, and it changes nothing.
  send(turn, member, { type: 'errand', owner: member, errand: { want: 'read', accepted: 0 } });
  return 'probing';
}
