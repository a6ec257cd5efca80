/** The rows of the table. Entries, snapshots and the disk all consist of rows. */
import type { AddressText } from '../address/types.ts';
import type { MemberId } from '../crypto/types.ts';
import type { NameBinding, NameOutcome, Voter } from './types.ts';

interface PoolAddress {
  readonly pool: string;
  readonly address: AddressText;
}

/** An address that a name holds. It has a `renameId` if a rename was its last change. */
export type BoundRow = NameBinding & {
  readonly kind: 'bound';
  readonly renameId?: string | undefined;
};
/** A free address, with the index of the entry that released it. */
export type ReleasedRow = PoolAddress & { readonly kind: 'released'; readonly index: number };
/** The state of one address. `unused` deletes its row. */
export type AddressRow = BoundRow | ReleasedRow | (PoolAddress & { readonly kind: 'unused' });

/** The last batch of a member that was applied, with its results. */
export interface SessionRow {
  readonly kind: 'session';
  readonly member: MemberId;
  readonly batch: string;
  readonly index: number;
  readonly outcomes: readonly NameOutcome[];
}

/** A point in the history. The author identifies one term of one leader, so equal positions have equal tables. */
export interface Position {
  readonly index: number;
  readonly author: string;
}

/**
 * One row of the table. A `cursor` row has the address that a pool last allocated automatically. The `authors` row has
 * the position of each recent author's first entry. The `revision` row has the last revision of any name. A replica
 * below feature level 5 cannot decode that row, so it stops following instead of storing names without their values.
 */
export type Row =
  | AddressRow
  | SessionRow
  | (PoolAddress & { readonly kind: 'cursor' })
  | { readonly kind: 'voters'; readonly voters: readonly Voter[]; readonly index: number }
  | { readonly kind: 'authors'; readonly firsts: readonly Position[] }
  | { readonly kind: 'revision'; readonly last: number }
  | { readonly kind: 'unverified'; readonly isSet: boolean };

/** One step of the history: rows that replace those with the same keys, in order. */
export interface Entry extends Position {
  readonly rows: readonly Row[];
}

/** An entry that a replica has voted for, and the term of that vote. */
export interface Accepted {
  readonly term: number;
  readonly entry: Entry;
}

/** The key under which a row is stored. */
export function keyOf(row: Row): string {
  if (row.kind === 'session') return `session ${row.member}`;
  if (row.kind === 'cursor') return `cursor ${row.pool}`;
  return 'address' in row ? `address ${row.pool} ${row.address}` : row.kind;
}

/** The fields of a row that callers see. */
export function bindingOf({ pool, address, name, value, revision }: NameBinding): NameBinding {
  return { pool, address, name, ...(value && { value }), ...(revision && { revision }) };
}

/** The size of a row, in units of at most 2 kB in a message. A binding counts as 1, and its value as 1 more. */
export function rowWeight(row: Row): number {
  if (row.kind === 'bound') return bindingsWeight([row]);
  if (row.kind !== 'session') return 1;
  return row.outcomes.reduce(
    (sum, each) => sum + Math.max(1, each.ok ? bindingsWeight(each.value) : 0),
    1,
  );
}

function bindingsWeight(bindings: readonly NameBinding[]): number {
  return bindings.reduce((sum, { value }) => sum + (value === undefined ? 1 : 2), 0);
}

/** The size of an entry, in the unit of `rowWeight`. */
export function entryWeight({ rows }: Entry): number {
  return rows.reduce((sum, row) => sum + rowWeight(row), 1);
}

/** True if both name the same point of the same history. */
export function isSamePosition(a: Position, b: Position): boolean {
  return a.index === b.index && a.author === b.author;
}

/** The voters that these rows appoint, if they change the voters. */
export function votersIn(rows: readonly Row[]): readonly Voter[] | undefined {
  return rows.findLast((row) => row.kind === 'voters')?.voters;
}
