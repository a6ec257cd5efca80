/** The entry that a leader is composing. Each command sees the earlier ones, and the table stays unchanged. */
import type { AddressText } from '../address/types.ts';
import type { AddressRow, BoundRow, Row } from './rows.ts';
import type { Table } from './table.ts';
import type { NameBinding } from './types.ts';

/** Undecided changes on top of a table. */
export class Draft {
  readonly table: Table;
  /** The index of the entry. */
  readonly index: number;
  readonly changes: AddressRow[] = [];
  readonly cursors: Map<string, AddressText> = new Map();
  isUnverified: boolean;
  /** The last revision that a name got. */
  revision: number;
  readonly #addresses = new Map<string, AddressRow>();
  readonly #names = new Map<string, BoundRow | undefined>();
  readonly #counts = new Map<string, number>();

  constructor(table: Table, index: number) {
    this.table = table;
    this.index = index;
    this.isUnverified = table.isUnverified;
    this.revision = table.revision;
  }

  byName(pool: string, name: string): BoundRow | undefined {
    const key = `${pool} ${name}`;
    return this.#names.has(key) ? this.#names.get(key) : this.table.byName(pool, name);
  }

  /** The name's rows in all pools. */
  rowsOf(name: string): readonly BoundRow[] {
    const pools = new Set([...this.table.pools.keys(), ...this.#counts.keys()]);
    return [...pools].flatMap((pool) => this.byName(pool, name) ?? []);
  }

  byAddress(pool: string, address: AddressText): NameBinding | undefined {
    const row = this.#addresses.get(`${pool} ${address}`);
    if (row === undefined) return this.table.byAddress(pool, address);
    return row.kind === 'bound' ? row : undefined;
  }

  count(pool: string): number {
    return this.#counts.get(pool) ?? this.table.count(pool);
  }

  hasChanged(pool: string, address: AddressText): boolean {
    return this.#addresses.has(`${pool} ${address}`);
  }

  put(row: AddressRow): void {
    const { pool, address } = row;
    const previous = this.byAddress(pool, address);
    if (previous) this.#names.set(`${pool} ${previous.name}`, undefined);
    if (row.kind === 'bound') this.#names.set(`${pool} ${row.name}`, row);
    this.#counts.set(pool, this.count(pool) + (row.kind === 'bound' ? 1 : 0) - (previous ? 1 : 0));
    this.#addresses.set(`${pool} ${address}`, row);
    this.changes.push(row);
  }

  /** Undoes all but the first `length` changes. */
  rollBack(length: number): void {
    if (length === this.changes.length) return;
    const keptChanges = this.changes.splice(0).slice(0, length);
    this.#addresses.clear();
    this.#names.clear();
    this.#counts.clear();
    for (const row of keptChanges) this.put(row);
  }

  /** The rows that turn the table into this draft. */
  rows(): Row[] {
    const rows: Row[] = [...this.changes];
    for (const [pool, address] of this.cursors) rows.push({ kind: 'cursor', pool, address });
    if (this.isUnverified !== this.table.isUnverified)
      rows.push({ kind: 'unverified', isSet: this.isUnverified });
    if (this.revision !== this.table.revision) rows.push({ kind: 'revision', last: this.revision });
    return rows;
  }
}
