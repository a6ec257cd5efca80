/** Keeps the names of a history that has lost a fork, because devices may still use their addresses. */
import { authorAt } from './forks.ts';
import type { Replica } from './replica.ts';
import type { BoundRow, Position, ReleasedRow } from './rows.ts';
import type { Table } from './table.ts';

/** Stores the names that the winning table lacks. If any change is lost, this replica will suspend allocation. */
export function saveDiscardedNames(
  { storage }: Replica,
  winner: Table,
  winnerPosition: Position,
): void {
  const { table, head } = storage;
  const isInWinningHistory = ({ pool, address, name, value }: BoundRow): boolean => {
    const other = winner.byAddress(pool, address);
    return other?.name === name && other.value === value;
  };
  const isReleaseLost = ({ pool, address, index }: ReleasedRow): boolean =>
    winner.byAddress(pool, address) !== undefined &&
    (index > winnerPosition.index || authorAt(winner, index) !== authorAt(table, index));
  const rows = table.rows();
  const lost = rows.filter((row) => row.kind === 'bound').filter((row) => !isInWinningHistory(row));
  const hasLostRelease = rows.some((row) => row.kind === 'released' && isReleaseLost(row));
  if (lost.length === 0 && !hasLostRelease && !table.isUnverified) return;
  storage.setDiscarded(head.hasLostFork ? [...storage.discarded, ...lost] : lost);
  storage.update({ hasForked: true, hasLostFork: true });
}

/** Ends the report of a lost fork once an operator has verified the table. The names stay until the next fork. */
export function clearForkIfVerified({ storage }: Replica): void {
  const { hasLostFork, hasForked } = storage.head;
  if (hasLostFork && !hasForked && !storage.table.isUnverified)
    storage.update({ hasLostFork: false });
}
