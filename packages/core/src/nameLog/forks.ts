/**
 * Settles a fork, which only an undetected rollback or clone can cause. A rival is a member whose history contradicts
 * this replica's. Each history may have voters of its own, so the members are counted instead.
 */
import type { MemberId } from '../crypto/types.ts';
import type { Message, MessageHeader } from './messages.ts';
import { lastReportedHeader, type Replica, reachablePeer } from './replica.ts';
import type { Position } from './rows.ts';
import type { Table } from './table.ts';

/** A position in no history. A replica that has lost a fork fetches from here, so that any peer sends a snapshot. */
export const nullPosition: Position = { index: 0, author: 'nowhere' };

/** The author of an entry of the table's history, or undefined if the table no longer lists it. */
export function authorAt({ authors }: Table, index: number): string | undefined {
  return authors.findLast((first) => first.index <= index)?.author;
}

/** True if the table's history has another entry at this position. The history must reach that far. */
export function contradicts(table: Table, { index, author }: Position): boolean {
  return (authorAt(table, index) ?? author) !== author;
}

/** True if the sender is a rival. Only the longer history shows that, so a sender that is ahead says it with `fork`. */
export function isFromRival(
  { storage, peers }: Replica,
  from: MemberId,
  message: Message,
): boolean {
  const { table, head } = storage;
  if (message.at.index <= head.at.index) return contradicts(table, message.at);
  if (message.type === 'fork')
    return message.of.index <= head.at.index && !contradicts(table, message.of);
  const previous = peers.get(from);
  return previous?.store === message.store && previous.isRival;
}

/** The reachable rivals. */
export function rivalsOf(replica: Replica): readonly MemberId[] {
  return replica.view.members.filter(
    (member) => replica.peers.get(member)?.isRival && lastReportedHeader(replica, member),
  );
}

/** True if this replica has rivals, and no majority of the members is known to share its history. */
export function isHistoryContested(replica: Replica): boolean {
  if (rivalsOf(replica).length === 0) return false;
  const { members } = replica.view;
  return members.filter((member) => reachablePeer(replica, member)).length * 2 <= members.length;
}

/** The rivals whose history replaces this replica's. */
export function winningRivals(replica: Replica): readonly MemberId[] {
  if (!isHistoryContested(replica)) return [];
  const author = winningAuthor(replica);
  return rivalsOf(replica).filter(
    (member) => lastReportedHeader(replica, member)?.at.author === author,
  );
}

/** True if rivals may take this replica's history. */
export function hasWinningHistory(replica: Replica): boolean {
  return !isHistoryContested(replica) || winningAuthor(replica) === replica.storage.head.at.author;
}

/**
 * The last author of the history that most members have. Without a majority, all members must be reachable. In a tie,
 * the history with more voters wins, because a backup with fewer voters forks more easily, and then the longer one.
 */
function winningAuthor(replica: Replica): string | undefined {
  const { members } = replica.view;
  const reports = members.flatMap((member) => lastReportedHeader(replica, member) ?? []);
  const countSupport = ({ at }: MessageHeader): number =>
    reports.filter((other) => other.at.author === at.author).length;
  const allReportVoters = reports.every(({ marks }) => marks !== undefined);
  const countVoters = ({ marks = [] }: MessageHeader): number =>
    allReportVoters ? marks.length : 0;
  const [best] = reports.toSorted(
    (a, b) =>
      countSupport(b) - countSupport(a) ||
      countVoters(b) - countVoters(a) ||
      b.at.index - a.at.index ||
      (a.at.author < b.at.author ? -1 : 1),
  );
  if (best === undefined) return undefined;
  const isDecided = countSupport(best) * 2 > members.length || reports.length === members.length;
  return isDecided ? best.at.author : undefined;
}
