/** Computes the status that a replica reports to the agent. */
import type { MemberId } from '../crypto/types.ts';
import { routeToLeader } from './calls.ts';
import { isCensusPermitted, needsCensus } from './census.ts';
import { awaitedWitnesses, isSuspensionDue } from './confirmation.ts';
import { rivalsOf } from './forks.ts';
import { maxVoters } from './limits.ts';
import {
  isStoreUnconfirmed,
  leaderOf,
  otherMembers,
  type Replica,
  reachablePeer,
} from './replica.ts';
import type { NameLogStatus } from './types.ts';
import { isMajority, isVoter } from './voters.ts';

/** The present condition of a replica. */
export function statusOf(replica: Replica): NameLogStatus {
  const { table, head } = replica.storage;
  const state = stateOf(replica);
  const awaitedMembers = neededMembers(replica, state);
  const isSelfVoter = isVoter(table.voters, replica.self.member, replica.self.store);
  return {
    state,
    leader: leaderOf(replica),
    voters: table.voters.map(({ member }) => member),
    needed: awaitedMembers,
    missing:
      state === 'serving' ? [] : awaitedMembers.filter((member) => !reachablePeer(replica, member)),
    index: head.at.index,
    hasJoined: isSelfVoter || hasAllVoters(replica) || isNonVoter(replica),
    mayLeave: replica.view.isLeaving && !isSelfVoter && isVoterListStored(replica),
    isUnverified: table.isUnverified,
    isSuspensionDue: isSuspensionDue(replica),
    unconfirmedBy: awaitedWitnesses(replica),
    rivals: rivalsOf(replica),
    discarded: head.hasLostFork ? replica.storage.discarded.length : undefined,
    invalidEntry: replica.invalidEntry,
  };
}

/**
 * True if the log has all its voters. A replica that catches up passes through former lists of voters, so it also checks
 * the peers that are ahead, which send one mark for each of theirs.
 */
function hasAllVoters(replica: Replica): boolean {
  const { table, head } = replica.storage;
  if (table.voters.length < maxVoters) return false;
  return otherMembers(replica)
    .flatMap((member) => reachablePeer(replica, member) ?? [])
    .filter(({ at }) => at.index > head.at.index)
    .every(({ marks }) => marks === undefined || marks.length >= maxVoters);
}

function stateOf(replica: Replica): NameLogStatus['state'] {
  if (routeToLeader(replica) !== undefined) return 'serving';
  if (!needsCensus(replica)) return 'no-quorum';
  return isCensusPermitted(replica) ? 'census' : 'lost';
}

function neededMembers(replica: Replica, state: NameLogStatus['state']): readonly MemberId[] {
  const others = otherMembers(replica);
  if (state === 'census' || state === 'lost') return others;
  if (isStoreUnconfirmed(replica) || rivalsOf(replica).length > 0) return others;
  const { voters } = replica.storage.table;
  return others.filter((member) => voters.some((voter) => voter.member === member));
}

/**
 * True if a majority of the voters has stored the entry that appointed the current voters. A voter counts only if it is
 * reachable, and has stored no entry that this replica lacks.
 */
function isVoterListStored(replica: Replica): boolean {
  const { table, head } = replica.storage;
  return isMajority(table.voters, ({ member, store }) => {
    const peer = reachablePeer(replica, member);
    const storedIndex = replica.peers.get(member)?.storedIndex ?? 0;
    return (
      peer?.store === store && storedIndex >= table.votersIndex && storedIndex <= head.at.index
    );
  });
}

function isNonVoter({ self, view }: Replica): boolean {
  return view.nonVoters?.has(self.member) === true;
}
