/** The second phase of Paxos. An entry is decided once a quorum has it on disk under one term. */
import type { MemberId } from '../crypto/types.ts';
import { applyEntry } from './apply.ts';
import { checkEntry } from './checkEntry.ts';
import { campaignAgain } from './election.ts';
import type { Message } from './messages.ts';
import { followers, isStoreUnconfirmed, type Replica, send, sendWhenStored } from './replica.ts';
import { isSamePosition, votersIn } from './rows.ts';
import { isIdle } from './sleep.ts';
import { isQuorum, isVoter } from './voters.ts';

/** Makes this replica follow the sender as leader, unless the sender lacks an entry that this replica has applied. */
export function onLeaderMessage(
  replica: Replica,
  from: MemberId,
  { at, entry }: Message<'lead'>,
): void {
  if (at.index >= replica.storage.head.at.index) {
    if (from !== replica.self.member) replica.role = undefined;
    const proposal = entry && { after: at, entry };
    replica.following = { member: from, lastContactMs: replica.nowMs, proposal };
    if (voteIfReady(replica)) return;
  }
  sendWhenStored(replica, from, { type: 'state', isIdle: isIdle(replica) });
}

/** Votes for the leader's proposal if this replica has all earlier entries, and returns whether it did. */
export function voteIfReady(replica: Replica): boolean {
  const { following, storage } = replica;
  if (isStoreUnconfirmed(replica)) return false;
  if (!following?.proposal || !isSamePosition(following.proposal.after, storage.head.at))
    return false;
  const { entry } = following.proposal;
  const { index, author } = entry;
  following.proposal = undefined;
  if (!checkEntry(replica, following.member, entry)) return false;
  storage.update({ accepted: { term: storage.head.term, entry } });
  sendWhenStored(replica, following.member, { type: 'vote', entry: { index, author } });
  return true;
}

/** Counts a vote. Once a quorum has voted, the leader applies the proposed entry. */
export function onVote(replica: Replica, from: MemberId, message: Message<'vote'>): void {
  const { role } = replica;
  if (role?.type !== 'leader' || role.proposal === undefined) return;
  const { entry, votes } = role.proposal;
  if (!isSamePosition(entry, message.entry)) return;
  if (isVoter(role.electorate.voters, from, message.store)) votes.add(from);
  if (!isQuorum(role.electorate, ({ member }) => votes.has(member))) return;
  role.proposal = undefined;
  applyEntry(replica, entry);
  send(replica, followers(replica), { type: 'decided' });
  if (votersIn(entry.rows)) campaignAgain(replica);
}
