/**
 * The layout on disk: one head, and one key per row. A row's key begins with a generation. A snapshot is written as a
 * new generation in many small writes, and takes effect atomically when the head names it.
 */
import type { VoterProgress } from './messages.ts';
import { type Accepted, type BoundRow, keyOf, type Position, type Row } from './rows.ts';
import { Table } from './table.ts';

/** What a replica stores besides its rows. */
export interface Head {
  /** The highest term seen. The replica ignores messages of lower terms. */
  readonly term: number;
  /** The start id of the candidate that has this replica's promise for `term`. */
  readonly promisedTo?: string | undefined;
  readonly at: Position;
  /** The replica's vote for the entry after `at`. */
  readonly accepted?: Accepted | undefined;
  readonly generation: number;
  /** True from when the replica discards a conflicting history, or finds no voter to vouch for its copy, until it has suspended automatic allocation. */
  readonly hasForked?: boolean;
  /** True from then until the table is verified again. */
  readonly hasLostFork?: boolean;
  readonly marks?: readonly VoterProgress[];
  /** Extends the database's id after a rollback, so that the replica counts as another voter. */
  readonly storeSuffix?: string;
}

const headKey = 'head';
const discardedKeyPrefix = 'discarded ';
/** How many rows of obsolete generations one write deletes. */
const deletionsPerWrite = 512;

/** Collects the stored rows in any order, so that a program can load them without a long stall. */
export class NameLogLoader {
  head: Head = { term: 0, at: { index: 0, author: '' }, generation: 0 };
  readonly generations: Map<number, Table> = new Map();
  readonly discarded: BoundRow[] = [];

  /** Adds one stored row. Throws if it is damaged. */
  add(key: string, value: string): void {
    if (key === headKey) {
      this.head = JSON.parse(value);
      return;
    }
    if (key.startsWith(discardedKeyPrefix)) {
      this.discarded.push(JSON.parse(value));
      return;
    }
    const generation = Number.parseInt(key, 10);
    const table = this.generations.get(generation) ?? new Table();
    this.generations.set(generation, table);
    table.put(JSON.parse(value));
  }
}

/** The persistent state of a replica, with the changes that are not written yet. */
export class Storage {
  head: Head;
  table: Table;
  /** The names that have lost a fork. They belong to no generation, and are not replicated. */
  discarded: readonly BoundRow[];
  #writtenHead: Head;
  #lastGeneration: number;
  #unwritten = new Map<string, string | undefined>();
  readonly #obsolete: { readonly generation: number; readonly rows: Row[] }[] = [];

  constructor({ head, generations, discarded }: NameLogLoader) {
    this.discarded = discarded;
    this.head = head;
    this.#writtenHead = head;
    this.table = generations.get(head.generation) ?? new Table();
    this.#lastGeneration = Math.max(head.generation, ...generations.keys());
    for (const pool of this.table.pools.values()) pool.sortReleased();
    for (const [generation, table] of generations)
      if (table !== this.table) this.discard(generation, table);
    generations.clear();
  }

  update(fields: Partial<Head>): void {
    this.head = { ...this.head, ...fields };
  }

  /** Puts a row into the table of a generation, and queues its write. */
  put(generation: number, table: Table, row: Row): void {
    table.put(row);
    const value = row.kind === 'unused' ? undefined : JSON.stringify(row);
    this.#unwritten.set(`${generation} ${keyOf(row)}`, value);
  }

  setDiscarded(rows: readonly BoundRow[]): void {
    for (const index of this.discarded.keys())
      this.#unwritten.set(discardedKeyPrefix + index, undefined);
    for (const [index, row] of rows.entries())
      this.#unwritten.set(discardedKeyPrefix + index, JSON.stringify(row));
    this.discarded = rows;
  }

  newGeneration(): number {
    return ++this.#lastGeneration;
  }

  /** Deletes a generation over the next writes. */
  discard(generation: number, table: Table): void {
    this.#obsolete.push({ generation, rows: table.rows() });
  }

  /** Returns the next atomic write, which is empty if nothing has changed. */
  takeWrite(): ReadonlyMap<string, string | undefined> {
    const unwrittenChanges = this.#unwritten;
    this.#unwritten = new Map();
    if (this.head !== this.#writtenHead) unwrittenChanges.set(headKey, JSON.stringify(this.head));
    this.#writtenHead = this.head;
    const [obsolete] = this.#obsolete;
    if (obsolete === undefined) return unwrittenChanges;
    for (const row of obsolete.rows.splice(-deletionsPerWrite))
      unwrittenChanges.set(`${obsolete.generation} ${keyOf(row)}`, undefined);
    if (obsolete.rows.length === 0) this.#obsolete.shift();
    return unwrittenChanges;
  }
}
