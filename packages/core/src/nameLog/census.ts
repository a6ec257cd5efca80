/**
 * Creates the table, and recovers it when no majority of its voters can ever answer again. In both cases all members
 * together replace the voters for one entry. If that may lose a decided change, the entry suspends automatic allocation.
 */
import type { MemberId } from '../crypto/types.ts';
import { isSuspensionDue } from './confirmation.ts';
import { maxVoters } from './limits.ts';
import { type Electorate, type Replica, reachablePeer } from './replica.ts';
import { isRolledBack } from './rollback.ts';
import { type Row, votersIn } from './rows.ts';
import type { Voter } from './types.ts';
import { skipLostRevisions } from './values.ts';
import { isLost, isMajority } from './voters.ts';

/** True if the table has no voters yet, or too few are left for a majority. */
export function needsCensus(replica: Replica): boolean {
  return !isMajority(replica.storage.table.voters, (voter) => !isLost(replica, voter));
}

/**
 * True if a census may run: the lost voters were too few to decide an entry alone, or an operator has accepted that
 * changes may be lost. Restoring a voter's disk counts as such an acceptance.
 */
export function isCensusPermitted(replica: Replica): boolean {
  const { voters } = replica.storage.table;
  if (!isMajorityLost(replica, voters)) return true;
  if (voters.some(({ member }) => replica.view.departure(member) === 'forced')) return true;
  if (voters.some((voter) => isRolledBack(replica, voter))) return true;
  const pendingCommands = [...replica.queue.values(), ...(replica.forwarded?.commands ?? [])];
  return pendingCommands.some(({ type }) => type === 'recover');
}

/** All members with their stores, or undefined while one is unreachable. */
export function censusElectorate(replica: Replica): Electorate | undefined {
  const voters: Voter[] = [];
  for (const member of replica.view.members.toSorted()) {
    const peer = reachablePeer(replica, member);
    if (peer === undefined) return undefined;
    voters.push({ member, store: peer.store });
  }
  return { voters, isCensus: true };
}

/** True if a census polls exactly the members that this replica knows. */
export function agreesOnMembers({ view }: Replica, polled: readonly MemberId[]): boolean {
  return polled.toSorted().join() === view.members.toSorted().join();
}

/**
 * Builds the rows of the entry that a census proposes, which appoints new voters. The entry carries over the changes in
 * `inheritedRows`, which the former voters may have decided.
 */
export function censusRows(
  replica: Replica,
  electorate: Electorate,
  inheritedRows: readonly Row[],
): readonly Row[] {
  const { table, head } = replica.storage;
  const mayHaveLostChanges =
    isMajorityLost(replica, table.voters) ||
    isMajorityLost(replica, votersIn(inheritedRows) ?? []) ||
    mayHaveMissedCensus(replica) ||
    isSuspensionDue(replica) ||
    (head.at.index === 0 && replica.view.isCreatorGone);
  const stayingVoters = electorate.voters.filter(
    ({ member }) =>
      !reachablePeer(replica, member)?.isLeaving && !replica.view.nonVoters?.has(member),
  );
  const voters = (stayingVoters.length > 0 ? stayingVoters : electorate.voters).slice(0, maxVoters);
  const rows: Row[] = inheritedRows.filter(({ kind }) => kind !== 'voters' && kind !== 'authors');
  rows.push({ kind: 'voters', voters, index: head.at.index + 1 });
  if (mayHaveLostChanges) rows.push({ kind: 'unverified', isSet: true });
  const lastRevision =
    inheritedRows.findLast((row) => row.kind === 'revision')?.last ?? table.revision;
  if (mayHaveLostChanges && lastRevision > 0)
    rows.push({ kind: 'revision', last: skipLostRevisions(lastRevision) });
  return rows;
}

function isMajorityLost(replica: Replica, voters: readonly Voter[]): boolean {
  return isMajority(voters, (voter) => isLost(replica, voter));
}

/**
 * True if a voter was lost together with a member that did not vote. Half of the voters decide nothing alone. With that
 * member, however, they may have had the quorum to forget the other half, and then continued after a census of their own.
 */
function mayHaveMissedCensus(replica: Replica): boolean {
  const { voters } = replica.storage.table;
  return voters
    .filter((voter) => isLost(replica, voter))
    .flatMap(({ member }) => replica.view.lostWith?.(member) ?? [])
    .some((other) => voters.every(({ member }) => member !== other));
}
