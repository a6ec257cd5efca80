/** Stores what a listed replica remembers about its list. It is a file, because it must exist before the database does. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { ok, type Result, refuse } from '@hedgerow/core';
import * as z from 'zod';
import { writeDurably } from '../../support/disk.ts';
import { fileErrorText } from '../../support/fileErrorText.ts';

interface ReplicaNotesContent {
  /** The entry at which this replica last found itself. */
  readonly entry?: string | undefined;
  /** The list that had this entry. Release 0.4.0 did not store it. */
  readonly list?: readonly string[] | undefined;
  /** True until every listed replica has joined the new cluster. The replica answers no call meanwhile. */
  readonly isFounding: boolean;
  /** The members that have held an entry of this replica's list, and have not been removed. */
  readonly holders: readonly string[];
}

const notesShape: z.ZodType<ReplicaNotesContent> = z.object({
  entry: z.string().optional(),
  list: z.array(z.string()).optional(),
  isFounding: z.boolean(),
  holders: z.array(z.string()),
});

/** The stored notes of one replica. */
export interface ReplicaNotes {
  readonly value: ReplicaNotesContent;
  /** Stores a change durably. Code: `storage`. */
  update(change: Partial<ReplicaNotesContent>): Result<void>;
}

/** Reads the notes of a state directory. Code: `state-io`. */
export function openReplicaNotes(stateDir: string): Result<ReplicaNotes> {
  const path = join(stateDir, 'replicas.json');
  let value: ReplicaNotesContent = { isFounding: false, holders: [] };
  try {
    if (existsSync(path)) value = notesShape.parse(JSON.parse(readFileSync(path, 'utf8')));
  } catch (error) {
    return refuse(
      'state-io',
      `Cannot read ${path}: ${fileErrorText(error)}. If the file is damaged, delete it.`,
    );
  }
  return ok({
    get value() {
      return value;
    },
    update(change) {
      const next = { ...value, ...change };
      try {
        if (!isDeepStrictEqual(next, value)) writeDurably(path, JSON.stringify(next), 0o600);
      } catch (error) {
        return refuse('storage', `Cannot write ${path}: ${fileErrorText(error)}.`);
      }
      value = next;
      return ok(undefined);
    },
  });
}
