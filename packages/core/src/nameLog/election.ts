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
import { RecentSubjects } from './lateCalls.ts';
import { newEntry, propose } from './leading.ts';
import { heartbeatMs, silenceMs } from './limits.ts';
import type { Message } from './messages.ts';
import {
  type Candidate,
  contact,
  type Electorate,
  isUnconfirmed,
  type Leader,
  leaderOf,
  type Replica,
  sendWhenStored,
  stepDown,
} from './replica.ts';
import { isSamePosition } from './rows.ts';
import { isQuorum, isReachable, isVoter } from './voters.ts';

/** Campaigns if this replica could win. The reachable voters take turns, so that they rarely compete. */
export function campaignDue(replica: Replica): void {
  const electorate = leaderOf(replica) === undefined ? electorateOf(replica) : undefined;
  if (electorate === undefined || !couldWin(replica, electorate)) {
    if (replica.role === undefined) replica.campaignAtMs = undefined;
    return;
  }
  replica.campaignAtMs ??= replica.nowMs + turnMs(replica, electorate);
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
    const peer = contact(replica, member);
    return (
      peer?.store === store && !peer.hasLeader && peer.at.index <= replica.storage.head.at.index
    );
  });
}

function turnMs(replica: Replica, { voters }: Electorate): number {
  const earlier = voters.filter(
    (voter) => voter.member < replica.self.member && isReachable(replica, voter),
  );
  return Math.min(earlier.length * 2 * heartbeatMs, silenceMs);
}

function campaign(replica: Replica, electorate: Electorate): void {
  const { storage, self } = replica;
  stepDown(replica);
  storage.update({ term: storage.head.term + 1, promisedTo: self.start });
  replica.role = { type: 'candidate', electorate, promises: new Map() };
  replica.campaignAtMs = replica.nowMs + silenceMs + turnMs(replica, electorate);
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
  if (isUnconfirmed(replica)) return;
  const { at, accepted, promisedTo } = replica.storage.head;
  const { start, census } = message;
  const isBehind = message.at.index < at.index;
  const isPromised = promisedTo !== undefined && promisedTo !== start;
  if (isBehind || isPromised || (census && !agreesOnMembers(replica, census)))
    return sendWhenStored(replica, from, { type: 'state' });
  if (promisedTo === undefined) {
    replica.storage.update({ promisedTo: start });
    replica.campaignAtMs = replica.nowMs + silenceMs;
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
  if (isQuorum(role.electorate, ({ member }) => role.promises.has(member))) lead(replica, role);
}

/**
 * Makes the candidate the leader. Of the entries that the promises report, the one with the highest term may have been
 * decided, so the new leader proposes it first.
 */
function lead(replica: Replica, { electorate, promises }: Candidate): void {
  const votes = [...promises.values()].filter((vote) => vote !== undefined);
  const inherited = votes.sort((a, b) => b.term - a.term)[0]?.entry;
  const lastOfOthers = inherited ?? replica.storage.head.at;
  const recent = new RecentSubjects(lastOfOthers.index, replica.sizes.tailRows);
  const leader: Leader = {
    type: 'leader',
    electorate,
    sinceMs: replica.nowMs,
    batches: new Map(),
    recent,
  };
  replica.role = leader;
  replica.heartbeatAtMs = replica.nowMs;
  if (electorate.isCensus) {
    const rows = censusRows(replica, electorate, inherited?.rows ?? []);
    propose(replica, leader, newEntry(replica, rows));
  } else if (inherited) {
    propose(replica, leader, inherited);
  }
}
