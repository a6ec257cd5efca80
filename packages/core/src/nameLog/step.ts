/** Routes a replica's messages, and runs the work that is due. */
import type { MemberId } from '../crypto/types.ts';
import { learnEntry } from './apply.ts';
import { forwardDue, onForward, onRenew } from './calls.ts';
import { catchUpDue, onChunk, onEntries, onFetch } from './catchUp.ts';
import { confirmDue, noteWitness } from './confirmation.ts';
import { closeForkDue } from './discarded.ts';
import { campaignDue, onPrepare, onPromise, requestPromises } from './election.ts';
import { isContested, isFromRival, nowhere, prevails, rivalsOf } from './forks.ts';
import { leadDue } from './leading.ts';
import { heartbeatMs } from './limits.ts';
import type { Message } from './messages.ts';
import {
  isUnconfirmed,
  leaderOf,
  otherMembers,
  type Replica,
  send,
  sendWhenStored,
  stepDown,
} from './replica.ts';
import { isIdle, missesSleepingLeader, noteActivity, renewSleep } from './rest.ts';
import { recordVoterProgress } from './rollback.ts';
import { isSamePosition } from './rows.ts';
import { onLead, onVote, voteDue } from './voting.ts';

/** Handles one message. The handlers see only messages of the replica's current term. */
export function handle(replica: Replica, from: MemberId, message: Message): void {
  const { storage } = replica;
  if (from !== replica.self.member) notePeer(replica, from, message);
  noteActivity(replica, from, message);
  recordVoterProgress(replica, from, message);
  if (replica.peers.get(from)?.isRival && !settlesFork(replica, message))
    return rejectRival(replica, from, message);
  if (message.type === 'fork') return;
  noteWitness(replica, from, message);
  if (message.term < storage.head.term) return sendWhenStored(replica, from, { type: 'state' });
  adoptTerm(replica, message);
  const { accepted } = storage.head;
  if (accepted && isSamePosition(accepted.entry, message.at)) learnEntry(replica, accepted.entry);
  route(replica, from, message);
}

function notePeer(replica: Replica, from: MemberId, message: Message): void {
  const { peers, nowMs } = replica;
  const { store, term, at, isLeaving, hasLeader, marks } = message;
  if (isSamePosition(at, nowhere)) return;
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
function settlesFork(replica: Replica, { type, at }: Message): boolean {
  if (type === 'fetch') return isSamePosition(at, nowhere) || prevails(replica);
  return type === 'chunk';
}

/** Tells a rival of the fork. Its terms do not disturb a majority. */
function rejectRival(replica: Replica, from: MemberId, message: Message): void {
  if (isContested(replica)) adoptTerm(replica, message);
  if (replica.following?.member === from) stepDown(replica);
  if (message.type !== 'fork') send(replica, [from], { type: 'fork', of: message.at });
}

function route(replica: Replica, from: MemberId, message: Message): void {
  switch (message.type) {
    case 'probe':
      return sendWhenStored(replica, from, { type: 'state' });
    case 'prepare':
      return onPrepare(replica, from, message);
    case 'promise':
      return onPromise(replica, from, message);
    case 'lead':
      return onLead(replica, from, message);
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
export function runDue(replica: Replica): void {
  confirmDue(replica);
  closeForkDue(replica);
  voteDue(replica);
  catchUpDue(replica);
  if (!isUnconfirmed(replica) && !isContested(replica)) campaignDue(replica);
  else if (replica.role) stepDown(replica);
  heartbeatDue(replica);
  forwardDue(replica);
  if (replica.role?.type === 'leader') leadDue(replica, replica.role);
}

function heartbeatDue(replica: Replica): void {
  const { role, nowMs } = replica;
  if (nowMs < replica.heartbeatAtMs) return;
  replica.heartbeatAtMs = nowMs + heartbeatMs;
  if (role?.type === 'leader') {
    renewSleep(replica);
    return send(replica, otherMembers(replica), { type: 'lead', isIdle: isIdle(replica) });
  }
  if (role?.type === 'candidate') requestPromises(replica, role);
  const needsAll =
    replica.view.isLeaving ||
    isUnconfirmed(replica) ||
    rivalsOf(replica).length > 0 ||
    missesSleepingLeader(replica);
  if (leaderOf(replica) !== undefined && !needsAll) return;
  for (const member of otherMembers(replica)) sendWhenStored(replica, member, { type: 'probe' });
}
