/**
 * Stores the names of a removed member for its successor to compare with the cluster's. They are in a file, because the
 * successor's database does not exist yet, and the next archive replaces the folder `former`.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ok, type Result, refuse } from '@hedgerow/core';
import type { NameBinding } from '@hedgerow/core/internal/nameLog';
import * as z from 'zod';
import { openState } from '../../member/store/index.ts';
import { removeDurably, writeDurably } from '../../support/disk.ts';
import { fileErrorText } from '../../support/fileErrorText.ts';
import { loadNameLogRows } from './nameLog.ts';

/** The names of one former member, and the point that its history had reached. */
export interface Archive {
  readonly member: string;
  readonly at: { readonly index: number; readonly author: string };
  readonly names: readonly NameBinding[];
}

const archivePath = (stateDir: string): string => join(stateDir, 'archived-names.json');

/** Adds the names of the state directory's member to the file. It is safe to repeat. Codes: `state-...`, `storage...`. */
export async function archiveNames(stateDir: string): Promise<Result<void>> {
  const earlier = readArchives(stateDir);
  if (!earlier.ok) return earlier;
  const state = openState(stateDir);
  if (!state.ok) return state;
  const { key, store } = state.value;
  const loaded = await loadNameLogRows(store).finally(() => store.close());
  if (!loaded.ok) return loaded;
  const { head, generations } = loaded.value;
  const table = generations.get(head.generation);
  // The last confirmed change may be stored only as this member's vote.
  const { rows: acceptedRows, ...at } = head.accepted?.entry ?? { ...head.at, rows: [] };
  for (const row of acceptedRows) table?.put(row);
  const names = table?.rows().filter((row) => row.kind === 'bound') ?? [];
  const others = earlier.value.filter(({ member }) => member !== key.member);
  return writeArchives(stateDir, [...others, { member: key.member, at, names }]);
}

/** Reads the file. Code: `state-io`. */
export function readArchives(stateDir: string): Result<readonly Archive[]> {
  const path = archivePath(stateDir);
  if (!existsSync(path)) return ok([]);
  const text = z.string();
  const archive = z.object({
    member: text,
    at: z.object({ index: z.number(), author: text }),
    names: z.array(z.object({ pool: text, address: text, name: text, value: text.optional() })),
  });
  try {
    return ok(z.array(archive).parse(JSON.parse(readFileSync(path, 'utf8'))));
  } catch (error) {
    return refuse(
      'state-io',
      `Cannot read ${path}: ${fileErrorText(error)}. If the file is damaged, delete it.`,
    );
  }
}

/** Replaces the file, or removes it if no name is left. Code: `storage`. */
export function writeArchives(stateDir: string, archives: readonly Archive[]): Result<void> {
  const path = archivePath(stateDir);
  const nonEmpty = archives.filter(({ names }) => names.length > 0);
  try {
    if (nonEmpty.length > 0) writeDurably(path, JSON.stringify(nonEmpty), 0o600);
    else removeDurably(path);
  } catch (error) {
    return refuse('storage', `Cannot write ${path}: ${fileErrorText(error)}.`);
  }
  return ok(undefined);
}
