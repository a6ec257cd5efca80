/**
 * A member announces how many durable addresses it has, for the cases in which its register cannot be read: a
 * force-forget names that number, and a member without guardians learns from the serial that its disk was restored.
 */
import type { MemberBody } from '../../entries/types.ts';
import { durableCount } from '../../estate/durable.ts';
import type { Env } from '../contract/index.ts';
import { estateOf, mayOpen, type State, type Turn } from '../state/index.ts';

/**
 * When the next announcement is due, in monotonic milliseconds. The pause grows with the square of this member's
 * entries in the set, to 1 s at 300, so that constant changes never reach the publishing limit. The first durable
 * address is announced at once.
 */
export function durableDueMs(state: State, { replica }: Env): number {
  const { durableSerial } = estateOf(state);
  if (durableSerial === undefined || !mayOpen(state)) return Number.POSITIVE_INFINITY;
  const { count = 0, serial = 0 } = replica.members.get(state.member)?.durable ?? {};
  if (serial >= durableSerial) return Number.POSITIVE_INFINITY;
  const isFirst = count === 0 && durableCount(estateOf(state)) > 0;
  if (isFirst || state.toldDurableMs === undefined) return 0;
  return state.toldDurableMs + replica.published(state.member).entries ** 2 / 90;
}

/** Returns the new `durable` field of this node's announcement, if an update is due. */
export function durableNews({ state, env }: Turn): MemberBody['durable'] {
  if (state.inFlight !== undefined || env.nowMs < durableDueMs(state, env)) return undefined;
  const estate = estateOf(state);
  return { count: durableCount(estate), serial: estate.durableSerial ?? 0 };
}
