/** The addresses of one pool, indexed so that no operation visits every name. */
import { parseAddress } from '../address/index.ts';
import type { AddressText } from '../address/types.ts';
import { must } from '../result.ts';
import type { AddressRow, BoundRow, ReleasedRow } from './rows.ts';

const fullBitmap = (1n << 256n) - 1n;

/** The bound and the released addresses of one pool. */
export class PoolTable {
  readonly byAddress: Map<AddressText, BoundRow> = new Map();
  readonly byName: Map<string, BoundRow> = new Map();
  /** The released addresses, the oldest first. */
  released: Map<AddressText, ReleasedRow> = new Map();
  /** One bit for each address that has a row, in groups of 256 addresses. */
  readonly #bitmaps = new Map<string, bigint>();

  /** Replaces the row of an address. */
  put(row: AddressRow): void {
    const before = this.byAddress.get(row.address);
    if (before) this.byName.delete(before.name);
    this.byAddress.delete(row.address);
    this.released.delete(row.address);
    if (row.kind === 'released') this.released.set(row.address, row);
    if (row.kind === 'bound') {
      this.byAddress.set(row.address, row);
      this.byName.set(row.name, row);
    }
    this.#updateBitmap(row);
  }

  /** Restores the order of `released` after rows were loaded in any order. */
  sortReleased(): void {
    const rows = [...this.released.values()].sort((a, b) => a.index - b.index);
    this.released = new Map();
    for (const row of rows) this.released.set(row.address, row);
  }

  /** Yields the addresses from `first` to `last` that have no row. */
  *unused(first: bigint, last: bigint): Generator<bigint> {
    for (let value = first; value <= last; value++) {
      const bits = this.#bitmaps.get(bitmapKeyOf(value)) ?? 0n;
      if (bits === fullBitmap) value |= 255n;
      else if ((bits & bitmapMaskOf(value)) === 0n) yield value;
    }
  }

  #updateBitmap({ kind, address }: AddressRow): void {
    const { value } = must(parseAddress(address));
    const group = bitmapKeyOf(value);
    const before = this.#bitmaps.get(group) ?? 0n;
    const bits = kind === 'unused' ? before & ~bitmapMaskOf(value) : before | bitmapMaskOf(value);
    if (bits === 0n) this.#bitmaps.delete(group);
    else this.#bitmaps.set(group, bits);
  }
}

function bitmapKeyOf(value: bigint): string {
  return (value >> 8n).toString(16);
}

function bitmapMaskOf(value: bigint): bigint {
  return 1n << (value & 255n);
}
