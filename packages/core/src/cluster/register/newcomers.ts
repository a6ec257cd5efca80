/**
 * Peers of `openRanges` whose first start has not succeeded. Such a newcomer is a guardian like any other while it runs, so
 * peers that start together guard each other. Once it stops, it may never return: a host that finds the pool full is discarded.
 */
import type { MemberId } from '../../crypto/types.ts';
import { isFirstStatement } from '../../membership/pins.ts';
import { connectedPeers, seemsAlive } from '../members/index.ts';
import { send, type Turn } from '../state/index.ts';

/** Asks the connected members to replace this node as a guardian. It votes until they have. */
export function standDown(turn: Turn): void {
  for (const member of connectedPeers(turn)) send(turn, member, { type: 'standDown' });
}

/** True for a member that was refused, and runs only until it is replaced as a guardian. */
export function isStandingDown({ state }: Turn, member: MemberId): boolean {
  const peer = state.peers.get(member);
  return peer?.standsDown === true && peer.connected;
}

/** True for a member that stands down. On a peer, also for one that has stopped before its first start succeeded. */
export function isStoppedNewcomer(turn: Turn, member: MemberId): boolean {
  const { state, env } = turn;
  if (isStandingDown(turn, member)) return true;
  if (state.offline?.chosen === undefined || seemsAlive(turn, member)) return false;
  const statement = env.replica.pins.of(member);
  // A host for containers needs no statement, and owns space once it is ready.
  return statement === undefined
    ? [...env.replica.view.ownedBy(member)].length === 0
    : isFirstStatement(statement);
}
