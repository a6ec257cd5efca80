/** Checks the limits of an import row by row, so that its memory depends on what the pools can hold, and not on the file. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { encodeValue } from '../../../support/nameValues.ts';
import { type NumberedRow, refuseBadFile } from './rows.ts';

/** The size limit of one row, with the fields that an import ignores. */
export const maxRowBytes: number = 1024 * 1024;
/** No valid name, address and pool have this many characters together. */
const maxRowCharacters = 512;
/** The most distinct pool definitions in a file, which may be several exports that were joined. */
const maxPoolDefinitions = 1024;

/** Collects the rows of a file. */
export class RowList {
  readonly rows: NumberedRow[] = [];
  readonly #addresses = new Set<string>();
  readonly #definitions = new Set<string>();
  readonly #capacity: number;

  /** `capacity` is the most addresses that the import could allocate. */
  constructor(capacity: number) {
    this.#capacity = capacity;
  }

  /** Adds a row with its parsed value, if it has one. Codes: `limit`, `bad-file`. */
  add(
    { row, name, address, pool, poolDefinitions = [] }: NumberedRow,
    value: unknown,
  ): Result<void> {
    if (name.length + address.length + pool.length > maxRowCharacters)
      return refuseBadFile(
        `row ${row} has a name, address or pool that is too long. Correct that row`,
      );
    this.#addresses.add(address);
    // Allow each address twice, because two overlapping exports may have been joined.
    if (this.#addresses.size > this.#capacity || this.rows.length >= 2 * this.#capacity)
      return refuse(
        'limit',
        `The file has more than ${this.#capacity} rows, which is the limit on names in these pools. Nothing was changed. Remove rows, or add a pool with durable=only.`,
      );
    const encoded = value === undefined ? ok(undefined) : encodeValue(value);
    if (!encoded.ok)
      return refuseBadFile(`row ${row}: ${encoded.error.message.replace(/\.$/, '')}`);
    const newDefinitions = this.#addDefinitions(poolDefinitions);
    if (this.#definitions.size > maxPoolDefinitions)
      return refuseBadFile(
        `it has more than ${maxPoolDefinitions} pool definitions. Import one export at a time`,
      );
    const added = { row, name, address, pool, value: encoded.value };
    this.rows.push(
      newDefinitions.length > 0 ? { ...added, poolDefinitions: newDefinitions } : added,
    );
    return ok(undefined);
  }

  /** Returns the definitions that no earlier row had. */
  #addDefinitions(definitions: readonly string[]): readonly string[] {
    const newDefinitions: string[] = [];
    for (const definition of definitions) {
      if (!this.#definitions.has(definition)) newDefinitions.push(definition);
      this.#definitions.add(definition);
    }
    return newDefinitions;
  }
}

/** The refusal of a row above `maxRowBytes`. */
export function refuseRowTooLarge(row: number): Result<never> {
  return refuseBadFile(`row ${row} is larger than 1 MiB. Check it for unmatched double quotes`);
}
