/**
 * Peers of `openRanges` whose first start has not succeeded. Such a newcomer is a guardian like any other while it runs, so
 * peers that start together guard each other. Once it stops, it may never return: a host that finds the pool full is discarded.
 */
import type { MemberId } from '../../crypto/types.ts';
import { isFirstStatement } from '../../membership/pins.ts';
import { seemsAlive } from '../members/index.ts';
import type { Turn } from '../state/index.ts';

/** True on a peer, for a member that has stopped before its first start succeeded. */
export function isStoppedNewcomer(turn: Turn, member: MemberId): boolean {
  const { state, env } = turn;
  if (state.offline?.chosen === undefined || seemsAlive(turn, member)) return false;
  const statement = env.replica.pins.of(member);
  // A host for containers needs no statement, and owns space once it is ready.
  return statement === undefined
    ? [...env.replica.view.ownedBy(member)].length === 0
    : isFirstStatement(statement);
}
