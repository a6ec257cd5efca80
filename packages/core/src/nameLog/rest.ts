/**
 * Lets an idle log sleep. A sleeping replica stops its clock for up to `maxSleepMs` after each heartbeat, so the leader
 * sends few heartbeats, and no timeout ends between them. Safety depends on no clock, and thus not on this one.
 *
 * The leader offers to sleep in its heartbeat, and does so once every reachable member has agreed. Release 0.3.0
 * never agrees. A call, or any message other than a heartbeat and its answer, wakes a replica.
 */
import type { MemberId } from '../crypto/types.ts';
import { idleMs, maxSleepMs, silenceMs } from './limits.ts';
import type { Message } from './messages.ts';
import { followers, isUnconfirmed, type Leader, leaderOf, type Replica } from './replica.ts';
import { isSamePosition } from './rows.ts';
import { isReachable } from './voters.ts';

/** Advances the replica's clock to the program's, less the time that the replica has slept. */
export function advanceClock(replica: Replica, programMs: number): void {
  const { sleep } = replica;
  const elapsedMs = programMs - sleep.programMs;
  const sleptMs = isSleeping(replica) ? Math.min(elapsedMs, sleep.leftMs) : 0;
  if (sleptMs > 0) sleep.stoodAtMs = replica.nowMs;
  sleep.programMs = programMs;
  sleep.leftMs -= sleptMs;
  replica.nowMs += elapsedMs - sleptMs;
}

/** Ends the sleep, for at least `idleMs`. */
export function wake(replica: Replica): void {
  replica.sleep.activeMs = replica.nowMs;
}

/** Notes whether the sender of a message is idle, and wakes the replica if the message means work. */
export function noteActivity(replica: Replica, from: MemberId, message: Message): void {
  const isRoutine = message.type === 'state' || (message.type === 'lead' && !message.entry);
  if (!isRoutine) wake(replica);
  if (message.type === 'lead') renewSleep(replica);
  if (isRoutine && message.isIdle) replica.sleep.idlePeers.add(from);
  else replica.sleep.idlePeers.delete(from);
}

/** Starts the next period at a heartbeat. The peers must agree to it again. */
export function renewSleep({ sleep }: Replica): void {
  sleep.leftMs = maxSleepMs;
  sleep.idlePeers.clear();
}

/** True if this replica offers to sleep as the leader, or agrees to its leader's offer. */
export function isIdle(replica: Replica): boolean {
  const { role, sleep, peers, storage } = replica;
  if (replica.nowMs - sleep.activeMs < idleMs || hasWork(replica)) return false;
  if (role?.type === 'leader') return !hasLeaderWork(replica, role);
  const leader = leaderOf(replica);
  if (leader === undefined || !sleep.idlePeers.has(leader)) return false;
  const leaderAt = peers.get(leader)?.at;
  return leaderAt !== undefined && isSamePosition(leaderAt, storage.head.at);
}

/** True if this replica is awake and misses the heartbeats of a leader that sleeps. It must then wake the others. */
export function missesSleepingLeader({ following, sleep, nowMs }: Replica): boolean {
  if (following === undefined || !sleep.idlePeers.has(following.member)) return false;
  return nowMs - following.lastContactMs >= silenceMs / 2;
}

/** True for this member, and for one whose last message arrived after the last sleep. */
export function hasAnsweredSinceSleep({ self, peers, sleep }: Replica, member: MemberId): boolean {
  return (
    member === self.member || (peers.get(member)?.lastContactMs ?? -Infinity) > sleep.stoodAtMs
  );
}

function isSleeping(replica: Replica): boolean {
  if (!isIdle(replica)) return false;
  if (replica.role?.type !== 'leader') return true;
  return followers(replica).every((member) => replica.sleep.idlePeers.has(member));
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
