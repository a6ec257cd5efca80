/** What the JSON and CSV files of durable addresses have in common. */
import { type Result, refuse } from '@hedgerow/core';

/** One durable address in a file. A missing field is an empty string. */
export interface Row {
  readonly name: string;
  readonly address: string;
  readonly pool: string;
}

/** A row with its position in the file, counted from 1. */
export interface NumberedRow extends Row {
  readonly row: number;
}

/** The refusal of a file that cannot be parsed. */
export function badFile(reason: string): Result<never> {
  return refuse('bad-file', `Cannot import the file: ${reason}. Nothing was changed.`);
}
