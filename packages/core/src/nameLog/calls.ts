/**
 * Forwards this replica's calls to the leader, one batch at a time. The results come back as a row of the table, so
 * they survive a change of leader, and a caller is answered only once the local table has its change.
 */
import type { MemberId } from '../crypto/types.ts';
import { enqueueBatch } from './batches.ts';
import { maxRequestsPerBatch, retryIntervalMs } from './limits.ts';
import { commandSize, type Message } from './messages.ts';
import {
  type ForwardedBatch,
  leaderOf,
  otherMembers,
  type Replica,
  reachablePeer,
  send,
} from './replica.ts';
import type { NameCommand } from './types.ts';
import { restoreSentValues } from './values.ts';

/** Returns the member to forward calls to: the leader, or a reachable member that is in contact with the leader. */
export function routeToLeader(replica: Replica): MemberId | undefined {
  return (
    leaderOf(replica) ??
    otherMembers(replica).find((member) => reachablePeer(replica, member)?.hasLeader)
  );
}

/** Sends the next batch, or repeats the current one. */
export function forwardCallsIfDue(replica: Replica): void {
  const hasWork = replica.forwarded || replica.queue.size > 0 || replica.storage.head.hasForked;
  if (!hasWork) return;
  const to = routeToLeader(replica);
  if (to === undefined) return;
  replica.forwarded ??= takeBatch(replica);
  const { id, commands, sent, renewAtIndex } = replica.forwarded;
  const { term, at } = replica.storage.head;
  const isInFlight =
    sent?.to === to && sent.term === term && replica.nowMs - sent.atMs < retryIntervalMs;
  if (renewAtIndex !== undefined && at.index >= renewAtIndex)
    replica.forwarded.renewAtIndex = undefined;
  else if (isInFlight) return;
  replica.forwarded.sent = { to, term, atMs: replica.nowMs };
  const batch = { member: replica.self.member, id, seen: at.index, commands };
  send(replica, [to], { type: 'forward', batch });
}

function takeBatch(replica: Replica): ForwardedBatch {
  const id = `${replica.self.start}/${++replica.serial}`;
  if (replica.storage.head.hasForked)
    return { id, calls: [], commands: [{ type: 'suspend' }], awaitedCalls: new Set() };
  const calls: number[] = [];
  const commands: NameCommand[] = [];
  let size = 0;
  for (const [call, command] of replica.queue) {
    size += commandSize(command);
    if (size > maxRequestsPerBatch) break;
    replica.queue.delete(call);
    calls.push(call);
    commands.push(command);
  }
  return { id, calls, commands, awaitedCalls: new Set(calls) };
}

/** Queues a forwarded batch if this replica leads. Otherwise relays it to the leader, unless it was relayed before. */
export function onForward(replica: Replica, from: MemberId, { batch }: Message<'forward'>): void {
  const leader = leaderOf(replica);
  if (replica.role?.type === 'leader') enqueueBatch(replica, replica.role, batch);
  else if (leader && from === batch.member) send(replica, [leader], { type: 'forward', batch });
}

/** Notes that the leader wants the current batch again, with a later `seen`. */
export function onRenew({ forwarded }: Replica, { batch, index }: Message<'renew'>): void {
  if (forwarded?.id === batch) forwarded.renewAtIndex = index;
}

/** Answers the calls of the current batch if the table has their results. */
export function collectAnswers(replica: Replica): void {
  const { forwarded } = replica;
  const session = replica.storage.table.sessions.get(replica.self.member);
  if (forwarded === undefined || session?.batch !== forwarded.id) return;
  replica.forwarded = undefined;
  if (forwarded.commands[0]?.type === 'suspend') replica.storage.update({ hasForked: false });
  for (const [position, call] of forwarded.calls.entries()) {
    const outcome = session.outcomes[position];
    if (outcome && forwarded.awaitedCalls.has(call))
      replica.answers.push({
        call,
        outcome: restoreSentValues(forwarded.commands[position], outcome),
      });
  }
}

/** Stops waiting for a call. Returns false if it was never sent, and thus cannot take effect. */
export function cancelCall(replica: Replica, call: number): boolean {
  if (replica.queue.delete(call)) return false;
  const { forwarded } = replica;
  if (!forwarded?.awaitedCalls.delete(call)) return true;
  // A read takes the call's place, so that the results fit whichever version of the batch the leader executes.
  forwarded.commands = forwarded.commands.with(forwarded.calls.indexOf(call), { type: 'read' });
  if (forwarded.awaitedCalls.size === 0) replica.forwarded = undefined;
  return true;
}
