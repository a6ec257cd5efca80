/** Routes a replica's messages, and runs the work that is due. */
import type { MemberId } from '../crypto/types.ts';
import { learnEntry } from './apply.ts';
import { forwardDue, onForward, onRenew } from './calls.ts';
import { catchUpDue, onChunk, onEntries, onFetch } from './catchUp.ts';
import { campaignDue, onPrepare, onPromise, requestPromises } from './election.ts';
import { leadDue } from './leading.ts';
import { heartbeatMs } from './limits.ts';
import type { Message } from './messages.ts';
import { leaderOf, otherMembers, type Replica, send, sendWhenStored, stepDown } from './replica.ts';
import { isSamePosition } from './rows.ts';
import { onLead, onVote, voteDue } from './voting.ts';

/** Handles one message. The handlers see only messages of the replica's current term. */
export function handle(replica: Replica, from: MemberId, message: Message): void {
  const { storage } = replica;
  if (from !== replica.self.member) notePeer(replica, from, message);
  if (message.term < storage.head.term) return sendWhenStored(replica, from, { type: 'state' });
  if (message.term > storage.head.term) {
    storage.update({ term: message.term, promisedTo: undefined });
    stepDown(replica);
  }
  const { accepted } = storage.head;
  if (accepted && isSamePosition(accepted.entry, message.at)) learnEntry(replica, accepted.entry);
  route(replica, from, message);
}

function notePeer({ peers, nowMs }: Replica, from: MemberId, message: Message): void {
  const { store, term, at, isLeaving, hasLeader } = message;
  const storedIndex = message.type === 'state' ? at.index : (peers.get(from)?.storedIndex ?? 0);
  peers.set(from, { store, term, at, isLeaving, hasLeader, storedIndex, heardMs: nowMs });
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
    case 'decided':
      return;
  }
}

/** Runs the replica's pending work, such as campaigning, voting, catching up and forwarding calls. */
export function runDue(replica: Replica): void {
  voteDue(replica);
  catchUpDue(replica);
  campaignDue(replica);
  heartbeatDue(replica);
  forwardDue(replica);
  if (replica.role?.type === 'leader') leadDue(replica, replica.role);
}

function heartbeatDue(replica: Replica): void {
  const { role, nowMs } = replica;
  if (nowMs < replica.heartbeatAtMs) return;
  replica.heartbeatAtMs = nowMs + heartbeatMs;
  if (role?.type === 'leader') return send(replica, otherMembers(replica), { type: 'lead' });
  if (role?.type === 'candidate') requestPromises(replica, role);
  if (leaderOf(replica) !== undefined && !replica.view.isLeaving) return;
  for (const member of otherMembers(replica)) sendWhenStored(replica, member, { type: 'probe' });
}
