/**
 * The first phase of Paxos. A candidate leads once a quorum has promised its term and none of that quorum is ahead of
 * it. A replica campaigns only while a quorum reports no leader, so a returning member does not depose a working one.
 */
import type { MemberId } from '../crypto/types.ts';
import {
  agreesOnMembers,
  censusElectorate,
  censusRows,
  isCensusPermitted,
  needsCensus,
} from './census.ts';
import { RecentConflictKeys } from './lateCalls.ts';
import { newEntry, propose } from './leading.ts';
import { heartbeatIntervalMs, peerTimeoutMs } from './limits.ts';
import type { Message } from './messages.ts';
import {
  type Candidate,
  type Electorate,
  isStoreUnconfirmed,
  type Leader,
  leaderOf,
  type Replica,
  reachablePeer,
  sendWhenStored,
  stepDown,
} from './replica.ts';
import { isSamePosition } from './rows.ts';
import { isQuorum, isReachable, isVoter } from './voters.ts';

/** Campaigns if this replica could win. The reachable voters take turns, so that they rarely compete. */
export function campaignIfDue(replica: Replica): void {
  const electorate = leaderOf(replica) === undefined ? electorateOf(replica) : undefined;
  if (electorate === undefined || !couldWin(replica, electorate)) {
    if (replica.role === undefined) replica.campaignAtMs = undefined;
    return;
  }
  replica.campaignAtMs ??= replica.nowMs + campaignDelayMs(replica, electorate);
  if (replica.nowMs >= replica.campaignAtMs) campaign(replica, electorate);
}

/** Lets the leader that changed the voters ask the new ones for their promises at once. */
export function campaignAgain(replica: Replica): void {
  const electorate = electorateOf(replica);
  if (electorate) campaign(replica, electorate);
}

function electorateOf(replica: Replica): Electorate | undefined {
  if (needsCensus(replica))
    return isCensusPermitted(replica) ? censusElectorate(replica) : undefined;
  const { voters } = replica.storage.table;
  const { member, store } = replica.self;
  return isVoter(voters, member, store) ? { voters, isCensus: false } : undefined;
}

function couldWin(replica: Replica, electorate: Electorate): boolean {
  return isQuorum(electorate, ({ member, store }) => {
    const peer = reachablePeer(replica, member);
    return (
      peer?.store === store && !peer.hasLeader && peer.at.index <= replica.storage.head.at.index
    );
  });
}

function campaignDelayMs(replica: Replica, { voters }: Electorate): number {
  const earlierVoters = voters.filter(
    (voter) => voter.member < replica.self.member && isReachable(replica, voter),
  );
  return Math.min(earlierVoters.length * 2 * heartbeatIntervalMs, peerTimeoutMs);
}

function campaign(replica: Replica, electorate: Electorate): void {
  const { storage, self } = replica;
  stepDown(replica);
  storage.update({ term: storage.head.term + 1, promisedTo: self.start });
  replica.role = { type: 'candidate', electorate, promises: new Map() };
  replica.campaignAtMs = replica.nowMs + peerTimeoutMs + campaignDelayMs(replica, electorate);
  requestPromises(replica, replica.role);
}

/** Asks those voters for a promise that have not given one. */
export function requestPromises(replica: Replica, { electorate, promises }: Candidate): void {
  const members = electorate.voters.map(({ member }) => member);
  const census = electorate.isCensus ? members : undefined;
  for (const member of members.filter((each) => !promises.has(each)))
    sendWhenStored(replica, member, { type: 'prepare', start: replica.self.start, census });
}

/** Promises the current term to at most one candidate, and never to one that lacks a decided entry. */
export function onPrepare(replica: Replica, from: MemberId, message: Message<'prepare'>): void {
  if (isStoreUnconfirmed(replica)) return;
  const { at, accepted, promisedTo } = replica.storage.head;
  const { start, census } = message;
  const isBehind = message.at.index < at.index;
  const isPromisedToOtherStart = promisedTo !== undefined && promisedTo !== start;
  if (isBehind || isPromisedToOtherStart || (census && !agreesOnMembers(replica, census)))
    return sendWhenStored(replica, from, { type: 'state' });
  if (promisedTo === undefined) {
    replica.storage.update({ promisedTo: start });
    replica.campaignAtMs = replica.nowMs + peerTimeoutMs;
  }
  const vote = isSamePosition(at, message.at) ? accepted : undefined;
  sendWhenStored(replica, from, { type: 'promise', start, accepted: vote });
}

/** Counts a voter's promise. Once a quorum has promised, this candidate becomes the leader. */
export function onPromise(replica: Replica, from: MemberId, message: Message<'promise'>): void {
  const { role } = replica;
  if (role?.type !== 'candidate' || message.start !== replica.self.start) return;
  if (!isVoter(role.electorate.voters, from, message.store)) return;
  role.promises.set(from, message.accepted);
  if (isQuorum(role.electorate, ({ member }) => role.promises.has(member)))
    becomeLeader(replica, role);
}

/**
 * Makes the candidate the leader. Of the entries that the promises report, the one with the highest term may have been
 * decided, so the new leader proposes it first.
 */
function becomeLeader(replica: Replica, { electorate, promises }: Candidate): void {
  const votes = [...promises.values()].filter((vote) => vote !== undefined);
  const inheritedEntry = votes.sort((a, b) => b.term - a.term)[0]?.entry;
  const lastInherited = inheritedEntry ?? replica.storage.head.at;
  const recentKeys = new RecentConflictKeys(lastInherited.index, replica.sizes.tailRows);
  const leader: Leader = {
    type: 'leader',
    electorate,
    sinceMs: replica.nowMs,
    batches: new Map(),
    recentKeys,
  };
  replica.role = leader;
  replica.heartbeatAtMs = replica.nowMs;
  if (electorate.isCensus) {
    const rows = censusRows(replica, electorate, inheritedEntry?.rows ?? []);
    propose(replica, leader, newEntry(replica, rows));
  } else if (inheritedEntry) {
    propose(replica, leader, inheritedEntry);
  }
}
