/** The leader's work. It proposes an entry only after the previous one is decided, and batches what arrives meanwhile. */
import { executeBatches } from './batches.ts';
import { checkEntry } from './checkEntry.ts';
import { isSuspensionDue } from './confirmation.ts';
import { retryIntervalMs } from './limits.ts';
import { followers, type Leader, type Replica, send, stepDown } from './replica.ts';
import type { Entry, Row } from './rows.ts';
import { hasAnsweredSinceSleep, wake } from './sleep.ts';
import { isMajority, isQuorum, isReachable, nextVoters } from './voters.ts';

/** How many recent authors (leaders' terms) the table stores, to detect a replica whose history has forked. */
const maxAuthors = 64;

/** Proposes the next entry, or repeats the current one. A leader without a reachable quorum steps down. */
export function advanceLeader(replica: Replica, leader: Leader): void {
  if (!isQuorum(leader.electorate, (voter) => isReachable(replica, voter)))
    return stepDown(replica);
  const { proposal } = leader;
  if (proposal === undefined) {
    const rows = nextRows(replica, leader);
    if (rows.length === 0) return;
    const entry = newEntry(replica, rows);
    if (checkEntry(replica, replica.self.member, entry)) propose(replica, leader, entry);
  } else if (replica.nowMs - proposal.sentMs >= retryIntervalMs) {
    proposal.sentMs = replica.nowMs;
    const pendingVoters = followers(replica).filter((member) => !proposal.votes.has(member));
    send(replica, pendingVoters, { type: 'lead', entry: proposal.entry });
  }
}

/** Creates the next entry of the log from these rows. */
export function newEntry({ storage, self }: Replica, rows: readonly Row[]): Entry {
  const { at, term } = storage.head;
  const position = { index: at.index + 1, author: `${self.start}/${term}` };
  if (position.author === at.author) return { ...position, rows };
  const firstPositions = [...storage.table.authors, position].slice(-maxAuthors);
  return { ...position, rows: [...rows, { kind: 'authors', firsts: firstPositions }] };
}

/** Sends an entry to all replicas. The leader votes like any other, so all disks write at the same time. */
export function propose(replica: Replica, leader: Leader, entry: Entry): void {
  leader.proposal = { entry, votes: new Set(), sentMs: replica.nowMs };
  send(replica, [...followers(replica), replica.self.member], { type: 'lead', entry });
}

function nextRows(replica: Replica, leader: Leader): readonly Row[] {
  const index = replica.storage.head.at.index + 1;
  // New voters could form a majority without the replica that knows of lost changes, so its suspension comes first.
  if (isSuspensionDue(replica) && !replica.storage.table.isUnverified)
    return executeBatches(replica, leader);
  const voters = nextVoters(replica, leader);
  if (voters === undefined) return executeBatches(replica, leader);
  // A voter may have failed while the log slept, so the new list could lack a majority.
  wake(replica);
  const hasFreshMajority = isMajority(voters, ({ member }) =>
    hasAnsweredSinceSleep(replica, member),
  );
  return hasFreshMajority ? [{ kind: 'voters', voters, index }] : executeBatches(replica, leader);
}
