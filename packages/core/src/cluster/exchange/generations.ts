/**
 * Decides which checkpoint generation this node writes into its grants, and which generations it accepts in other
 * members' grants. Safety does not depend on these decisions: see `estate/floor.ts`.
 */
import type { MemberId } from '../../crypto/types.ts';
import { alarm } from '../../diagnostics/index.ts';
import {
  floorFor,
  isBelowFloor,
  type OutboxEntry,
  type Stamped,
  stamp,
} from '../../estate/index.ts';
import { isRetired } from '../../replica/checkpoints.ts';
import { clearAlarm, estateOf, type NodeState, raiseAlarm, type Turn } from '../state/index.ts';

/**
 * Returns the generation for a grant or reclaim that this node writes now. That is the generation of this node's
 * checkpoint, or the register's floor if a rollback left the checkpoint below it. An heir must be able to accept what
 * it reclaims.
 */
export function generationStamp({ state, env }: Turn): Stamped {
  return stamp(Math.max(env.replica.checkpoint?.generation ?? 0, estateOf(state).floor ?? 0));
}

/**
 * The `floor` field of a request. It keeps a donor with an old checkpoint from writing a grant that this node could
 * never accept.
 */
export function generationFloorField(
  state: NodeState,
  donor: MemberId,
): { readonly floor?: number } {
  const floor = floorFor(estateOf(state), donor);
  return floor === 0 ? {} : { floor };
}

/** Refuses a grant below the floor of this node's register, with an alarm. False for any other grant. */
export function refuseGrantIfTooOld(
  turn: Turn,
  donor: MemberId,
  grant: Omit<OutboxEntry, 'to'>,
): boolean {
  if (!isBelowFloor(estateOf(turn.state), donor, grant)) return false;
  const { pool, prefix } = grant.record.body;
  raiseAlarm(turn, donor, alarm('checkpoint', 'grant-too-old', { member: donor, pool, prefix }));
  return true;
}

/** Clears each `grant-too-old` alarm once its donor is force-forgotten or retired. */
export function clearGrantTooOldAlarms(turn: Turn): void {
  const { replica } = turn.env;
  for (const { cause, args } of turn.state.alarms.values()) {
    if (cause !== 'grant-too-old') continue;
    const donor = String(args?.member);
    if (replica.registers.isOverridden(donor) || isRetired(replica, donor))
      clearAlarm(turn, 'checkpoint', donor);
  }
}
