/** The replicated table in memory. It contains only decided rows. */
import type { AddressText } from '../address/types.ts';
import type { MemberId } from '../crypto/types.ts';
import { PoolTable } from './poolTable.ts';
import { type BoundRow, keyOf, type Position, type Row, type SessionRow } from './rows.ts';
import type { NameBinding, NameTableReader, Voter } from './types.ts';

/** The names of all pools with `durable=only`, and the log's own rows. */
export class Table implements NameTableReader {
  readonly pools: Map<string, PoolTable> = new Map();
  readonly cursors: Map<string, AddressText> = new Map();
  readonly sessions: Map<MemberId, SessionRow> = new Map();
  /** The voters that decide the next entry. There are none before the first entry. */
  voters: readonly Voter[] = [];
  /** The index of the entry that appointed `voters`. */
  votersIndex: number = 0;
  authors: readonly Position[] = [];
  isUnverified: boolean = false;
  revision: number = 0;
  /** The rows that are not in `pools`, by key. */
  readonly #metadataRows = new Map<string, Row>();

  /** Replaces the row with the same key. */
  put(row: Row): void {
    if (row.kind === 'bound' || row.kind === 'released' || row.kind === 'unused')
      return this.pool(row.pool).put(row);
    this.#metadataRows.set(keyOf(row), row);
    if (row.kind === 'cursor') this.cursors.set(row.pool, row.address);
    if (row.kind === 'session') this.sessions.set(row.member, row);
    if (row.kind === 'authors') this.authors = row.firsts;
    if (row.kind === 'revision') this.revision = row.last;
    if (row.kind === 'unverified') this.isUnverified = row.isSet;
    if (row.kind === 'voters') {
      this.voters = row.voters;
      this.votersIndex = row.index;
    }
  }

  /** Returns the table of one pool's addresses. Creates an empty table if the pool has none yet. */
  pool(name: string): PoolTable {
    const pool = this.pools.get(name) ?? new PoolTable();
    this.pools.set(name, pool);
    return pool;
  }

  /** A snapshot. Rows are immutable, so this copies only references. */
  rows(): Row[] {
    let rows = [...this.#metadataRows.values()];
    for (const { byAddress, released } of this.pools.values())
      rows = rows.concat([...byAddress.values()], [...released.values()]);
    return rows;
  }

  byName(pool: string, name: string): BoundRow | undefined {
    return this.pools.get(pool)?.byName.get(name);
  }

  byAddress(pool: string, address: AddressText): NameBinding | undefined {
    return this.pools.get(pool)?.byAddress.get(address);
  }

  hasEverBound(pool: string, address: AddressText): boolean {
    const table = this.pools.get(pool);
    return table !== undefined && (table.byAddress.has(address) || table.released.has(address));
  }

  list(pool: string): readonly NameBinding[] {
    return [...(this.pools.get(pool)?.byAddress.values() ?? [])];
  }

  count(pool: string): number {
    return this.pools.get(pool)?.byAddress.size ?? 0;
  }
}
