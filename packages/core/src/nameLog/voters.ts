/** Quorums, and how the voters follow the cluster's membership. */
import type { MemberId } from '../crypto/types.ts';
import { absenceTimeoutMs, maxVoters, peerTimeoutMs } from './limits.ts';
import { type Electorate, type Leader, type Replica, reachablePeer } from './replica.ts';
import type { Voter } from './types.ts';

/** A member that lacks at most this many entries may become a voter, however long ago they were decided. */
const maxLagEntries = 16;
/** The fewest voters that tolerate a failure. */
const minTolerantVoters = 3;

/** True if more than half of the voters pass the test. */
export function isMajority(voters: readonly Voter[], test: (voter: Voter) => boolean): boolean {
  return voters.filter(test).length * 2 > voters.length;
}

/** True if the voters that pass the test form a quorum: a majority, or all of them in a census. */
export function isQuorum(
  { voters, isCensus }: Electorate,
  test: (voter: Voter) => boolean,
): boolean {
  return isCensus ? voters.every(test) : isMajority(voters, test);
}

/** True if the member is among the voters with this store. */
export function isVoter(voters: readonly Voter[], member: MemberId, store: string): boolean {
  return voters.some((voter) => voter.member === member && voter.store === store);
}

/** True if the voter is reachable, and can vote: it still has its store, which awaits no confirmation. */
export function isReachable(replica: Replica, { member, store }: Voter): boolean {
  const peer = reachablePeer(replica, member);
  return peer?.store === store && !peer.isUnconfirmed;
}

/** True if the voter will never vote again, because its member has departed or has another store. */
export function isLost({ self, peers, view }: Replica, { member, store }: Voter): boolean {
  const current = member === self.member ? self.store : peers.get(member)?.store;
  return view.departure(member) !== undefined || (current !== undefined && current !== store);
}

/**
 * The voters after the next change, or undefined if none is due. A majority of them is reachable. A spare member
 * replaces an unreachable voter instead of joining it, because a longer list would need a larger majority.
 */
export function nextVoters(replica: Replica, leader: Leader): readonly Voter[] | undefined {
  const { voters } = replica.storage.table;
  const votersWithout = (removed: Voter): readonly Voter[] =>
    voters.filter((each) => each !== removed);
  const lostVoters = voters.filter((voter) => isLost(replica, voter));
  const leavingVoters = voters.filter(({ member }) => reachablePeer(replica, member)?.isLeaving);
  const unwantedVoters = voters.filter(({ member }) => replica.view.nonVoters?.has(member));
  const timeoutMs = voters.length === maxVoters ? absenceTimeoutMs : peerTimeoutMs;
  const absentVoters = voters
    .filter(
      (voter) =>
        replica.nowMs - Math.max(lastContactMs(replica, voter), leader.sinceMs) > timeoutMs,
    )
    .sort((a, b) => lastContactMs(replica, a) - lastContactMs(replica, b));
  const [standby] = spareVoters(replica);
  leader.standbyReadySinceMs = standby && (leader.standbyReadySinceMs ?? replica.nowMs);
  const candidateVoterLists: (readonly Voter[])[] = [];
  if (standby) {
    candidateVoterLists.push(
      ...[...lostVoters, ...absentVoters, ...leavingVoters, ...unwantedVoters].map((voter) => [
        ...votersWithout(voter),
        standby,
      ]),
    );
    if (mayAddVoter(replica, leader)) candidateVoterLists.push([...voters, standby]);
  }
  candidateVoterLists.push(...lostVoters.map(votersWithout));
  // Four voters tolerate no more failures than three, so an absent fourth only raises the majority.
  if (voters.length % 2 === 0) candidateVoterLists.push(...absentVoters.map(votersWithout));
  candidateVoterLists.push(...leavingVoters.map(votersWithout));
  // With one of three or two of five voters absent, a leave would end the majority, so the absent ones go first.
  if (leavingVoters.length > 0) candidateVoterLists.push(...absentVoters.map(votersWithout));
  if (voters.length > minTolerantVoters)
    candidateVoterLists.push(...unwantedVoters.map(votersWithout));
  // A table that release 0.3.0 stored can have a sixth voter.
  if (voters.length > maxVoters)
    candidateVoterLists.push(...voters.toReversed().map(votersWithout));
  return candidateVoterLists.find((option) =>
    isMajority(option, (voter) => isReachable(replica, voter)),
  );
}

/**
 * True if there is a vacancy, and filling it needs no larger majority or every voter has answered since the spare
 * appeared. A replica that has just lost its volume can return as that spare while its former self still seems reachable.
 */
function mayAddVoter(replica: Replica, { standbyReadySinceMs = 0 }: Leader): boolean {
  const { voters } = replica.storage.table;
  if (voters.length >= maxVoters) return false;
  return (
    voters.length % 2 === 0 ||
    voters.every((voter) => lastContactMs(replica, voter) > standbyReadySinceMs)
  );
}

/** When this replica last had a message from the voter, or 0. */
function lastContactMs({ self, peers, nowMs }: Replica, { member }: Voter): number {
  return member === self.member ? nowMs : (peers.get(member)?.lastContactMs ?? 0);
}

/** The members that do not vote but may, want to stay, and have a current copy of the table. */
function spareVoters(replica: Replica): readonly Voter[] {
  const { table } = replica.storage;
  return replica.view.members.flatMap((member) => {
    if (table.voters.some((voter) => voter.member === member)) return [];
    const peer = reachablePeer(replica, member);
    if (peer === undefined || peer.isLeaving || replica.view.nonVoters?.has(member)) return [];
    return isCaughtUp(replica, peer.at.index) ? [{ member, store: peer.store }] : [];
  });
}

/**
 * True if a member that has applied the history up to `index` lacks only a few entries, or only recent ones. Counting
 * entries alone would keep a slow member from becoming a voter, because a busy leader decides many per round trip.
 */
function isCaughtUp({ storage, tail, nowMs }: Replica, index: number): boolean {
  if (index === 0) return false;
  if (index >= storage.head.at.index - maxLagEntries) return true;
  const firstMissing = tail.get(index);
  return firstMissing !== undefined && nowMs - firstMissing.appliedMs < peerTimeoutMs;
}
