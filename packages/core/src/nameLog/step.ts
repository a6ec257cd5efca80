/** Routes a replica's messages, and runs the work that is due. */
import type { MemberId } from '../crypto/types.ts';
import { learnEntry } from './apply.ts';
import { forwardCallsIfDue, onForward, onRenew } from './calls.ts';
import { catchUpIfDue, onChunk, onEntries, onFetch } from './catchUp.ts';
import { answerOrRecordWitness, confirmStoreIfReady } from './confirmation.ts';
import { clearForkIfVerified } from './discarded.ts';
import { campaignIfDue, onPrepare, onPromise, requestPromises } from './election.ts';
import {
  hasWinningHistory,
  isFromRival,
  isHistoryContested,
  nullPosition,
  rivalsOf,
} from './forks.ts';
import { advanceLeader } from './leading.ts';
import { heartbeatIntervalMs } from './limits.ts';
import type { Message } from './messages.ts';
import {
  isStoreUnconfirmed,
  leaderOf,
  otherMembers,
  type Replica,
  send,
  sendWhenStored,
  stepDown,
} from './replica.ts';
import { recordVoterProgress } from './rollback.ts';
import { isSamePosition } from './rows.ts';
import { isIdle, isSleepingLeaderOverdue, recordActivity, startNextSleepPeriod } from './sleep.ts';
import { onLeaderMessage, onVote, voteIfReady } from './voting.ts';

/** Handles one message. The handlers see only messages of the replica's current term. */
export function handleMessage(replica: Replica, from: MemberId, message: Message): void {
  const { storage } = replica;
  if (from !== replica.self.member) updatePeer(replica, from, message);
  recordActivity(replica, from, message);
  recordVoterProgress(replica, from, message);
  if (replica.peers.get(from)?.isRival && !isForkRepair(replica, message))
    return rejectRival(replica, from, message);
  if (message.type === 'fork') return;
  answerOrRecordWitness(replica, from, message);
  if (message.term < storage.head.term) return sendWhenStored(replica, from, { type: 'state' });
  adoptTerm(replica, message);
  const { accepted } = storage.head;
  if (accepted && isSamePosition(accepted.entry, message.at)) learnEntry(replica, accepted.entry);
  dispatchMessage(replica, from, message);
}

function updatePeer(replica: Replica, from: MemberId, message: Message): void {
  const { peers, nowMs } = replica;
  const { store, term, at, isLeaving, hasLeader, marks } = message;
  if (isSamePosition(at, nullPosition)) return;
  const storedIndex = message.type === 'state' ? at.index : (peers.get(from)?.storedIndex ?? 0);
  const isRival = isFromRival(replica, from, message);
  peers.set(from, {
    store,
    term,
    at,
    isLeaving,
    hasLeader,
    marks,
    isUnconfirmed: message.isUnconfirmed,
    mustSuspend: message.mustSuspend,
    storedIndex,
    isRival,
    lastContactMs: nowMs,
  });
}

function adoptTerm(replica: Replica, { term }: Message): void {
  if (term <= replica.storage.head.term) return;
  replica.storage.update({ term, promisedTo: undefined });
  stepDown(replica);
}

/** True if a rival's message belongs to the transfer of the winning history. */
function isForkRepair(replica: Replica, { type, at }: Message): boolean {
  if (type === 'fetch') return isSamePosition(at, nullPosition) || hasWinningHistory(replica);
  return type === 'chunk';
}

/** Tells a rival of the fork. Its terms do not disturb a majority. */
function rejectRival(replica: Replica, from: MemberId, message: Message): void {
  if (isHistoryContested(replica)) adoptTerm(replica, message);
  if (replica.following?.member === from) stepDown(replica);
  if (message.type !== 'fork') send(replica, [from], { type: 'fork', of: message.at });
}

function dispatchMessage(replica: Replica, from: MemberId, message: Message): void {
  switch (message.type) {
    case 'probe':
      return sendWhenStored(replica, from, { type: 'state' });
    case 'prepare':
      return onPrepare(replica, from, message);
    case 'promise':
      return onPromise(replica, from, message);
    case 'lead':
      return onLeaderMessage(replica, from, message);
    case 'vote':
      return onVote(replica, from, message);
    case 'forward':
      return onForward(replica, from, message);
    case 'renew':
      return onRenew(replica, message);
    case 'fetch':
      return onFetch(replica, from, message);
    case 'entries':
      return onEntries(replica, from, message);
    case 'chunk':
      return onChunk(replica, from, message);
    case 'state':
    case 'witness':
    case 'fork':
    case 'decided':
      return;
  }
}

/** Runs the replica's pending work, such as campaigning, voting, catching up and forwarding calls. */
export function runDueTasks(replica: Replica): void {
  confirmStoreIfReady(replica);
  clearForkIfVerified(replica);
  voteIfReady(replica);
  catchUpIfDue(replica);
  if (!isStoreUnconfirmed(replica) && !isHistoryContested(replica)) campaignIfDue(replica);
  else if (replica.role) stepDown(replica);
  sendHeartbeatIfDue(replica);
  forwardCallsIfDue(replica);
  if (replica.role?.type === 'leader') advanceLeader(replica, replica.role);
}

function sendHeartbeatIfDue(replica: Replica): void {
  const { role, nowMs } = replica;
  if (nowMs < replica.heartbeatAtMs) return;
  replica.heartbeatAtMs = nowMs + heartbeatIntervalMs;
  if (role?.type === 'leader') {
    startNextSleepPeriod(replica);
    return send(replica, otherMembers(replica), { type: 'lead', isIdle: isIdle(replica) });
  }
  if (role?.type === 'candidate') requestPromises(replica, role);
  const mustProbeAll =
    replica.view.isLeaving ||
    isStoreUnconfirmed(replica) ||
    rivalsOf(replica).length > 0 ||
    isSleepingLeaderOverdue(replica);
  if (leaderOf(replica) !== undefined && !mustProbeAll) return;
  for (const member of otherMembers(replica)) sendWhenStored(replica, member, { type: 'probe' });
}
