// A state whose database is damaged or missing is moved aside, never deleted. The database goes first and the key last, so
// an interrupted move leaves a state that is still refused, and the next call finishes it.
import { existsSync, mkdirSync, renameSync } from 'node:fs';
import { basename, join } from 'node:path';
import { ok, type Result, refuse } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/crypto';
import { loadKey } from '../identity/keys/index.ts';
import { fileErrorText } from '../support/fileErrorText.ts';
import { syncDirectory } from './createStore.ts';
import { keyPath, openState } from './state.ts';
import { databasePath } from './store.ts';

/** A member that can never start again. */
export interface DamagedState {
  readonly member: MemberId;
  /** Where `setAside` puts its files. */
  readonly folder: string;
}

/** Undefined if the state opens, or is refused for a reason that can pass, such as a lock or a read-only disk. */
export function damagedState(directory: string): DamagedState | undefined {
  const state = openState(directory);
  if (state.ok) state.value.store.close();
  if (state.ok || !['storage-corrupt', 'state-lost'].includes(state.error.code)) return undefined;
  const key = loadKey(keyPath(directory));
  if (!key.ok) return undefined;
  const { member } = key.value;
  return { member, folder: join(directory, `damaged-${member}`) };
}

/** Leaves the directory without a member. Code: `state-io`. */
export function setAside(directory: string, { folder }: DamagedState): Result<void> {
  const database = databasePath(directory);
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    for (const path of [database, `${database}-wal`, `${database}-journal`, keyPath(directory)]) {
      if (!existsSync(path)) continue;
      renameSync(path, join(folder, basename(path)));
      syncDirectory(folder);
      syncDirectory(directory);
    }
    return ok(undefined);
  } catch (error) {
    return refuse(
      'state-io',
      `The damaged state could not be moved to ${folder}: ${fileErrorText(error)}. Repair the disk, then repeat this command.`,
    );
  }
}
