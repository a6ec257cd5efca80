/**
 * Lets an idle log sleep. A sleeping replica stops its clock for up to `maxSleepMs` after each heartbeat, so the leader
 * sends few heartbeats, and no timeout ends between them. Safety depends on no clock, and thus not on this one.
 *
 * The leader offers to sleep in its heartbeat, and does so once every reachable member has agreed. A call, or any
 * message other than a heartbeat and its answer, wakes a replica.
 */
import type { MemberId } from '../crypto/types.ts';
import { idleTimeoutMs, maxSleepMs, peerTimeoutMs } from './limits.ts';
import type { Message } from './messages.ts';
import { followers, isStoreUnconfirmed, type Leader, leaderOf, type Replica } from './replica.ts';
import { isSamePosition } from './rows.ts';
import { isReachable } from './voters.ts';

/** Advances the replica's clock to the program's, less the time that the replica has slept. */
export function advanceClock(replica: Replica, realClockMs: number): void {
  const { sleep } = replica;
  const elapsedMs = realClockMs - sleep.realClockMs;
  const sleptMs = isSleeping(replica) ? Math.min(elapsedMs, sleep.remainingMs) : 0;
  if (sleptMs > 0) sleep.pausedAtMs = replica.nowMs;
  sleep.realClockMs = realClockMs;
  sleep.remainingMs -= sleptMs;
  replica.nowMs += elapsedMs - sleptMs;
}

/** Ends the sleep, for at least `idleTimeoutMs`. */
export function wake(replica: Replica): void {
  replica.sleep.lastActiveMs = replica.nowMs;
}

/** Notes whether the sender of a message is idle, and wakes the replica if the message means work. */
export function recordActivity(replica: Replica, from: MemberId, message: Message): void {
  const isHeartbeat = message.type === 'state' || (message.type === 'lead' && !message.entry);
  if (!isHeartbeat) wake(replica);
  if (message.type === 'lead') startNextSleepPeriod(replica);
  if (isHeartbeat && message.isIdle) replica.sleep.idlePeers.add(from);
  else replica.sleep.idlePeers.delete(from);
}

/** Starts the next period at a heartbeat. The peers must agree to it again. */
export function startNextSleepPeriod({ sleep }: Replica): void {
  sleep.remainingMs = maxSleepMs;
  sleep.idlePeers.clear();
}

/** True if this replica offers to sleep as the leader, or agrees to its leader's offer. */
export function isIdle(replica: Replica): boolean {
  const { role, sleep, peers, storage } = replica;
  if (replica.nowMs - sleep.lastActiveMs < idleTimeoutMs || hasWork(replica)) return false;
  if (role?.type === 'leader') return !hasLeaderWork(replica, role);
  const leader = leaderOf(replica);
  if (leader === undefined || !sleep.idlePeers.has(leader)) return false;
  const leaderPosition = peers.get(leader)?.at;
  return leaderPosition !== undefined && isSamePosition(leaderPosition, storage.head.at);
}

/** True if this replica is awake and misses the heartbeats of a leader that sleeps. It must then wake the others. */
export function isSleepingLeaderOverdue({ following, sleep, nowMs }: Replica): boolean {
  if (following === undefined || !sleep.idlePeers.has(following.member)) return false;
  return nowMs - following.lastContactMs >= peerTimeoutMs / 2;
}

/** True for this member, and for one whose last message arrived after the last sleep. */
export function hasAnsweredSinceSleep({ self, peers, sleep }: Replica, member: MemberId): boolean {
  return (
    member === self.member || (peers.get(member)?.lastContactMs ?? -Infinity) > sleep.pausedAtMs
  );
}

function isSleeping(replica: Replica): boolean {
  if (!isIdle(replica)) return false;
  if (replica.role?.type !== 'leader') return true;
  return followers(replica).every((member) => replica.sleep.idlePeers.has(member));
}

function hasWork(replica: Replica): boolean {
  const { queue, forwarded, view } = replica;
  return queue.size > 0 || forwarded !== undefined || view.isLeaving || isStoreUnconfirmed(replica);
}

function hasLeaderWork(
  replica: Replica,
  { proposal, batches, standbyReadySinceMs }: Leader,
): boolean {
  if (proposal !== undefined || batches.size > 0) return true;
  // A spare replaces an unreachable voter after a time, which must pass.
  const { voters } = replica.storage.table;
  return standbyReadySinceMs !== undefined && !voters.every((voter) => isReachable(replica, voter));
}
