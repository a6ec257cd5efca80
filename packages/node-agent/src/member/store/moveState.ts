// Moves a member's state: to another directory, or aside if it is damaged.

import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import { ok, type Result, refuse } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { linkDurably, mkdirDurably, removeDurably, renameDurably } from '../../support/disk.ts';
import { fileErrorText } from '../../support/fileErrorText.ts';
import { loadKey } from '../identity/keys/index.ts';
import { listMarkers } from './marker.ts';
import { checkStateDirUnused, commitDraftKey, draftKeyPath, keyPath, openState } from './state.ts';
import { prepareStateDirectory } from './stateDirectory.ts';
import { databasePath } from './store.ts';
import { walPath } from './writeAheadLog.ts';

/**
 * Moves the state to another directory on the same file system, creating that if necessary. Renaming the database is
 * the commit point: after a crash, exactly one of the directories has a usable state. Codes: those of `openState` and
 * `checkStateDirUnused`.
 */
export function moveState(from: string, to: string): Result<void> {
  const state = openState(from, { releasesPreallocated: true });
  if (!state.ok) return state;
  const { member } = state.value.key;
  // Close the store before the move, because closing merges the write-ahead log into the database file.
  state.value.store.close();
  if (existsSync(walPath(databasePath(from))))
    return refuse(
      'state-io',
      `The state in ${from} could not be moved, because its disk is full or failing. Free some space, then repeat this command.`,
    );
  const prepared = prepareStateDirectory(to);
  if (!prepared.ok) return prepared;
  const unusedCheck = checkStateDirUnused(to);
  if (!unusedCheck.ok) return unusedCheck;
  const [sourceKey, targetKey] = [draftKeyPath(from, member), draftKeyPath(to, member)];
  try {
    removeDurably(targetKey);
    // Give the key its temporary name in both directories. A key with that name is ignored unless the database is in
    // the same directory, so renaming the database moves the whole state atomically.
    renameDurably(keyPath(from), sourceKey);
    linkDurably(sourceKey, targetKey);
    renameDurably(databasePath(from), databasePath(to));
    removeDurably(sourceKey);
    for (const name of listMarkers(from)) removeDurably(join(from, name));
  } catch (error) {
    return refuse(
      'state-io',
      `The state in ${from} could not be moved to ${to}: ${fileErrorText(error)}. It is whole, in ${existsSync(databasePath(to)) ? to : from}.`,
    );
  }
  return commitDraftKey(to, member);
}

/** A member that can never start again, because its database is corrupt or missing. */
export interface DamagedState {
  readonly member: MemberId;
  /** The folder to which `archiveDamagedState` moves the damaged member's files. */
  readonly folder: string;
}

/**
 * Identifies a member whose database is corrupt or missing. Returns undefined if the state opens, or if the failure may
 * be temporary, such as a lock or a read-only disk.
 */
export function damagedState(directory: string): DamagedState | undefined {
  const state = openState(directory);
  if (state.ok) state.value.store.close();
  if (state.ok || !['storage-corrupt', 'state-lost'].includes(state.error.code)) return undefined;
  const key = loadKey(keyPath(directory));
  if (!key.ok) return undefined;
  const { member } = key.value;
  return { member, folder: join(directory, `damaged-${member}`) };
}

/**
 * Moves the files of a member whose database is damaged or missing into `folder`, and deletes nothing. The state
 * directory then has no member. The key moves last, so after an interrupted move the agent still refuses the directory,
 * and the next call finishes the move. Code: `state-io`.
 */
export function archiveDamagedState(directory: string, { folder }: DamagedState): Result<void> {
  const database = databasePath(directory);
  try {
    mkdirDurably(folder, 0o700);
    for (const path of [database, walPath(database), `${database}-journal`, keyPath(directory)]) {
      if (!existsSync(path)) continue;
      renameDurably(path, join(folder, basename(path)));
    }
    return ok(undefined);
  } catch (error) {
    return refuse(
      'state-io',
      `The damaged state could not be moved to ${folder}: ${fileErrorText(error)}. Fix this, then repeat this command.`,
    );
  }
}
