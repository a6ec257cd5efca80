/** What the JSON and CSV files of durable addresses have in common. */
import { type Result, refuse } from '@hedgerow/core';

/** The fields of a row, in the order of an export. */
export const fields = ['name', 'address', 'pool', 'value', 'poolDefinitions'] as const;

export type Field = (typeof fields)[number];

/** The titles under which a foreign file has the fields. An empty title ignores the field. */
export type Columns = Readonly<Partial<Record<Field, string | undefined>>>;

/** One durable address in a file. A missing name, address or pool is an empty string. */
export interface Row {
  readonly name: string;
  readonly address: string;
  readonly pool: string;
  /** The name's value as JSON text. */
  readonly value?: string | undefined;
  /** The pools of the whole file. They are a field of its first row, because readers expect every entry to be an address. */
  readonly poolDefinitions?: readonly string[];
}

/** A row with its position in the file, counted from 1. */
export interface NumberedRow extends Row {
  readonly row: number;
}

/** The refusal of a file that cannot be parsed. */
export function refuseBadFile(reason: string): Result<never> {
  return refuse('bad-file', `Cannot import the file: ${reason}. Nothing was changed.`);
}
