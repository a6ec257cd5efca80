/** Checks an entry against a replica's own table, so that one replica's bug does not reach the others. */
import { quote } from '../address/index.ts';
import type { MemberId } from '../crypto/types.ts';
import { Draft } from './draft.ts';
import type { Replica } from './replica.ts';
import type { BoundRow, Entry } from './rows.ts';

/** Returns whether the entry may follow this replica's history. If not, the status reports it until the next start. */
export function checkEntry(replica: Replica, from: MemberId, entry: Entry): boolean {
  const detail = entryProblem(replica, entry);
  if (detail !== undefined) replica.invalidEntry = { member: from, detail };
  return detail === undefined;
}

function entryProblem({ storage }: Replica, { index, rows }: Entry): string | undefined {
  const last = storage.head.at.index;
  if (index !== last + 1) return `entry ${index} follows entry ${last}`;
  const draft = new Draft(storage.table, index);
  for (const row of rows) {
    if (row.kind !== 'bound' && row.kind !== 'released' && row.kind !== 'unused') continue;
    if (row.kind === 'unused' && draft.byAddress(row.pool, row.address))
      return `entry ${index} deletes ${row.address} without a release`;
    const conflict = row.kind === 'bound' && conflictOf(draft, row);
    if (conflict) return `entry ${index} ${conflict}`;
    draft.put(row);
  }
  return undefined;
}

function conflictOf(draft: Draft, { pool, address, name }: BoundRow): string | undefined {
  const other = draft.byAddress(pool, address) ?? draft.byName(pool, name);
  if (other === undefined || (other.name === name && other.address === address)) return undefined;
  return `allocates ${address} to ${quote(name)}, although ${quote(other.name)} has ${other.address}`;
}
