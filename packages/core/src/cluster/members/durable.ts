/**
 * A member announces how many durable addresses it has, with a serial number that grows when they change. Both serve
 * when its register cannot be read. A force-forget tells the operator the count. A member without guardians detects a
 * rollback of its disk by the serial number.
 */
import type { MemberBody } from '../../entries/types.ts';
import { countBindings, durableAddressCount } from '../../estate/durable.ts';
import type { Env } from '../contract/index.ts';
import { estateOf, mayOpenBlocks, type NodeState, type Turn } from '../state/index.ts';

/**
 * Returns when this node next announces its number of durable addresses, in monotonic milliseconds. The first durable
 * address is announced at once. Later pauses grow with the square of the number of entries that this node has published
 * (1 s at 300 entries), so that constant changes never reach the publishing limit.
 */
export function durableCountAnnounceAtMs(state: NodeState, { replica }: Env): number {
  const { durableSerial } = estateOf(state);
  if (durableSerial === undefined || !mayOpenBlocks(state)) return Number.POSITIVE_INFINITY;
  const { count = 0, serial = 0 } = replica.members.get(state.member)?.durable ?? {};
  if (serial >= durableSerial) return Number.POSITIVE_INFINITY;
  // Keep announcing the former number of durable addresses until the heir has accepted them, because a force-forget of
  // this node would lose the transfer.
  if (countBindings(estateOf(state).outbox) > 0) return Number.POSITIVE_INFINITY;
  const isFirst = count === 0 && durableAddressCount(estateOf(state)) > 0;
  if (isFirst || state.durableAnnouncedAtMs === undefined) return 0;
  return state.durableAnnouncedAtMs + replica.published(state.member).entries ** 2 / 90;
}

/** Returns the new `durable` field of this node's announcement, if an update is due. */
export function durableCountToAnnounce({ state, env }: Turn): MemberBody['durable'] {
  if (state.inFlight !== undefined || env.nowMs < durableCountAnnounceAtMs(state, env))
    return undefined;
  const estate = estateOf(state);
  return { count: durableAddressCount(estate), serial: estate.durableSerial ?? 0 };
}
