/**
 * Lets an idle log sleep. A sleeping replica stops its clock for up to `restMs` after each heartbeat, so the leader
 * sends few heartbeats, and no timeout ends between them. Safety depends on no clock, and thus not on this one.
 *
 * The leader offers to sleep in its heartbeat, and does so once every reachable member has agreed. Release 0.3.0
 * never agrees. A call, or any message other than a heartbeat and its answer, wakes a replica.
 */
import type { MemberId } from '../crypto/types.ts';
import { idleMs, restMs, silenceMs } from './limits.ts';
import type { Message } from './messages.ts';
import { followers, isUnconfirmed, type Leader, leaderOf, type Replica } from './replica.ts';
import { isSamePosition } from './rows.ts';
import { isReachable } from './voters.ts';

/** Advances the replica's clock to the program's, less the time that the replica has slept. */
export function advanceClock(replica: Replica, programMs: number): void {
  const { rest } = replica;
  const elapsedMs = programMs - rest.programMs;
  const restedMs = isResting(replica) ? Math.min(elapsedMs, rest.leftMs) : 0;
  if (restedMs > 0) rest.stoodAtMs = replica.nowMs;
  rest.programMs = programMs;
  rest.leftMs -= restedMs;
  replica.nowMs += elapsedMs - restedMs;
}

/** Ends the sleep, for at least `idleMs`. */
export function wake(replica: Replica): void {
  replica.rest.activeMs = replica.nowMs;
}

/** Notes whether the sender of a message is idle, and wakes the replica if the message means work. */
export function noteActivity(replica: Replica, from: MemberId, message: Message): void {
  const isRoutine = message.type === 'state' || (message.type === 'lead' && !message.entry);
  if (!isRoutine) wake(replica);
  if (message.type === 'lead') renewRest(replica);
  if (isRoutine && message.isIdle) replica.rest.idlePeers.add(from);
  else replica.rest.idlePeers.delete(from);
}

/** Starts the next period at a heartbeat. The peers must agree to it again. */
export function renewRest({ rest }: Replica): void {
  rest.leftMs = restMs;
  rest.idlePeers.clear();
}

/** True if this replica offers to sleep as the leader, or agrees to its leader's offer. */
export function isIdle(replica: Replica): boolean {
  const { role, rest, peers, storage } = replica;
  if (replica.nowMs - rest.activeMs < idleMs || hasWork(replica)) return false;
  if (role?.type === 'leader') return !hasLeaderWork(replica, role);
  const leader = leaderOf(replica);
  if (leader === undefined || !rest.idlePeers.has(leader)) return false;
  const leaderAt = peers.get(leader)?.at;
  return leaderAt !== undefined && isSamePosition(leaderAt, storage.head.at);
}

/** True if this replica is awake and misses the heartbeats of a leader that sleeps. It must then wake the others. */
export function missesRestingLeader({ following, rest, nowMs }: Replica): boolean {
  if (following === undefined || !rest.idlePeers.has(following.member)) return false;
  return nowMs - following.heardMs >= silenceMs / 2;
}

/** True for this member, and for one whose last message arrived after the last sleep. */
export function hasAnsweredSinceRest({ self, peers, rest }: Replica, member: MemberId): boolean {
  return member === self.member || (peers.get(member)?.heardMs ?? -Infinity) > rest.stoodAtMs;
}

function isResting(replica: Replica): boolean {
  if (!isIdle(replica)) return false;
  if (replica.role?.type !== 'leader') return true;
  return followers(replica).every((member) => replica.rest.idlePeers.has(member));
}

function hasWork(replica: Replica): boolean {
  const { queue, forwarded, view } = replica;
  return queue.size > 0 || forwarded !== undefined || view.isLeaving || isUnconfirmed(replica);
}

function hasLeaderWork(replica: Replica, { proposal, batches, spareSinceMs }: Leader): boolean {
  if (proposal !== undefined || batches.size > 0) return true;
  // A spare replaces an unreachable voter after a time, which must pass.
  const { voters } = replica.storage.table;
  return spareSinceMs !== undefined && !voters.every((voter) => isReachable(replica, voter));
}
