/**
 * Confirms a store that may be a copy or a backup. It may have forgotten promises and votes, so it gives none until it
 * has learned the state of another member of every majority that it could have been part of.
 *
 * Guarantee: if such stores are a majority, the log chooses no address until a caller resumes it, because no other voter
 * need remember the latest changes.
 */
import type { MemberId } from '../crypto/types.ts';
import { maxVoters } from './limits.ts';
import type { Message } from './messages.ts';
import {
  isStoreUnconfirmed,
  otherMembers,
  type Replica,
  reachablePeer,
  sendWhenStored,
} from './replica.ts';
import { isSamePosition } from './rows.ts';
import { isLost, isMajority, isVoter } from './voters.ts';

/** Answers the probe of an unconfirmed peer, and records the first such answer of each member. */
export function answerOrRecordWitness(replica: Replica, from: MemberId, message: Message): void {
  if (message.type === 'probe' && message.isUnconfirmed)
    sendWhenStored(replica, from, { type: 'witness', accepted: replica.storage.head.accepted });
  if (!isStoreUnconfirmed(replica) || replica.witnesses.has(from)) return;
  if (message.type === 'witness') replica.witnesses.set(from, message);
}

/** Once enough members have answered, stores what this replica may have forgotten, and then confirms the store. */
export function confirmStoreIfReady(replica: Replica): void {
  if (!isStoreUnconfirmed(replica) || missingWitnesses(replica).length > 0) return;
  const { storage, self } = replica;
  for (const { at, accepted } of replica.witnesses.values()) {
    const hasLaterTerm = accepted && accepted.term > (storage.head.accepted?.term ?? 0);
    if (hasLaterTerm && isSamePosition(at, storage.head.at)) storage.update({ accepted });
  }
  if (!replica.isNewStore && !isVouchedFor(replica)) storage.update({ hasForked: true });
  if (storage.head.promisedTo === undefined) storage.update({ promisedTo: self.start });
  sendWhenStored(replica, self.member, { type: 'witness' });
}

/** The members for which the confirmation waits. The last is this one, while it writes to its disk. */
export function awaitedWitnesses(replica: Replica): readonly MemberId[] {
  if (!isStoreUnconfirmed(replica)) return [];
  const missing = missingWitnesses(replica);
  return missing.length > 0 ? missing : [replica.self.member];
}

/** True if this replica or a reachable one has yet to suspend automatic allocation. */
export function isSuspensionDue(replica: Replica): boolean {
  return replica.view.members.some((member) => reachablePeer(replica, member)?.mustSuspend);
}

/** True if every majority has a voter that is no copy, and whose state this replica has caught up with. */
function isVouchedFor(replica: Replica): boolean {
  const { voters } = replica.storage.table;
  const witnesses = caughtUpWitnesses(replica);
  const isOriginal = (member: MemberId): boolean => {
    const peer = replica.peers.get(member);
    return witnesses.has(member) && peer !== undefined && !peer.isUnconfirmed && !peer.mustSuspend;
  };
  // The first entry needs the vote of every member.
  if (voters.length === 0) return otherMembers(replica).some(isOriginal);
  return !isMajority(
    voters,
    ({ member, store }) => !isOriginal(member) || witnesses.get(member)?.store !== store,
  );
}

function caughtUpWitnesses({ witnesses, storage }: Replica): Replica['witnesses'] {
  return new Map([...witnesses].filter(([, { at }]) => at.index <= storage.head.at.index));
}

function missingWitnesses(replica: Replica): readonly MemberId[] {
  if (replica.isNewStore) return [];
  const { voters } = replica.storage.table;
  const usableWitnesses = caughtUpWitnesses(replica);
  const mayHideMajority = isMajority(voters, ({ member }) => {
    const witness = usableWitnesses.get(member);
    return !witness || witness.isUnconfirmed || !isVoter(voters, member, witness.store);
  });
  if (voters.length > 0 && !mayHideMajority) return [];
  // If the table has a vacancy, any member may have become a voter since.
  const intactVoters = voters
    .filter((voter) => !isLost(replica, voter))
    .map(({ member }) => member);
  return otherMembers(replica).filter(
    (member) =>
      !usableWitnesses.has(member) &&
      (intactVoters.length < maxVoters || intactVoters.includes(member)),
  );
}
