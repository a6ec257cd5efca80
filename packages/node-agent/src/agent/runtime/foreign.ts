/** The foreign machines that this node knows of, and the note in which the database keeps them over a restart. */
import { type Address, contains } from '@hedgerow/core/address';
import type { Env } from '@hedgerow/core/cluster';
import type { Log } from '../../contract/log.ts';
import type { ForeignStatus } from '../../contract/status.ts';
import { formatMachines, type Machine, parseMachines } from '../../host/lan/index.ts';
import type { State } from '../../store/index.ts';

const note = 'foreign-machines';

/** Replaced after each look at the neighbour table. */
export interface Foreign {
  readonly machines: readonly Machine[];
  readonly reports: readonly ForeignStatus[];
  readonly warnings: readonly string[];
}

/** What the last start knew. The survey finds machines again, so a note that cannot be read does not stop the agent. */
export function loadForeign({ store }: State, log: Log): Foreign {
  const text = store.note(note);
  const machines = text.ok ? parseMachines(text.value ?? '[]') : undefined;
  if (machines === undefined)
    log.warn({}, 'cannot read the stored list of foreign machines; it is built again');
  return { machines: machines ?? [], reports: [], warnings: [] };
}

/** Static entries are not stored: they count only while the table has them. */
export function storeForeign({ store }: State, log: Log, machines: readonly Machine[]): void {
  const kept = machines.filter(({ seenAtMs }) => seenAtMs > 0);
  const stored = store.putNotes({ [note]: kept.length === 0 ? undefined : formatMachines(kept) });
  if (!stored.ok) log.warn({}, `cannot store the foreign machines: ${stored.error.message}`);
}

/** True where the containers of the old allocator are expected. They are not foreign: an import must be able to claim their addresses. */
export function isMigrating({ replica, signer }: Env, pool: string, address: Address): boolean {
  const { range = [], fenced = [] } = replica.fences?.of(signer.member).get(pool) ?? {};
  return [range, fenced].some((list) => list.some((prefix) => contains(prefix, address)));
}
