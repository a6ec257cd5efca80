// A member's state: its key and its database. One without the other is refused as lost, and never treated as a fresh
// start, because a member that forgot its grants would allocate addresses that are live elsewhere.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ok, type Result, refuse } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { removeDrafts, removeDurably, renameDurably, renamedPathOf } from '../../support/disk.ts';
import { listDirectory } from '../../support/files.ts';
import { type AgentKey, createKey, loadKey, writeKey } from '../identity/keys/index.ts';
import { createStore } from './createStore.ts';
import { replaceMemberAdvice } from './database.ts';
import { finishInterruptedClose } from './interruptedClose.ts';
import { checkStateDirectory, checkStatePath, prepareStateDirectory } from './stateDirectory.ts';
import { databasePath, openStore, type StoreOptions } from './store.ts';
import type { NewStoreContents, Store } from './types.ts';

/** A member's key and its database, open. */
export interface OpenedState {
  readonly key: AgentKey;
  readonly store: Store;
}

/** The key in a state directory. */
export function keyPath(directory: string): string {
  return join(directory, 'key');
}

/** Where `init` puts the key of the authority, and where commands look for it. */
export function authorityKeyPath(stateDir: string): string {
  return join(stateDir, 'authority.key');
}

/** The key's temporary path until the database is in place. A draft key without a database is ignored. */
export function draftKeyPath(directory: string, member: MemberId): string {
  return join(directory, `key.${member}.new`);
}

/**
 * Refuses a directory that has a key or a database, and a path that is no directory. Codes: `state-used`, `state-io`.
 */
export function checkStateDirUnused(directory: string): Result<void> {
  const database = databasePath(directory);
  const existingFile = [keyPath(directory), database, renamedPathOf(database)].find((path) =>
    existsSync(path),
  );
  if (existingFile === undefined) return checkStatePath(directory);
  return refuse(
    'state-used',
    `The state directory ${directory} is in use: ${existingFile} exists. Run \`hedgerow agent\` to start its agent. If it ` +
      'was forgotten or has left, run `hedgerow rejoin TOKEN`. To discard a cluster that no container ' +
      'uses, stop the agent and remove the directory. For a second agent on this machine, choose ' +
      'another directory with `stateDir`.',
  );
}

/**
 * Creates a new member's state, and its directory if necessary. After a crash, the directory either counts as unused or
 * has a state that `openState` opens.
 */
export function createState(
  directory: string,
  key: AgentKey,
  contents: NewStoreContents,
): Result<void> {
  if (contents.member !== key.member) throw new Error('the register belongs to another key');
  const prepared = prepareStateDirectory(directory);
  if (!prepared.ok) return prepared;
  const unusedCheck = checkStateDirUnused(directory);
  if (!unusedCheck.ok) return unusedCheck;
  const draftPath = draftKeyPath(directory, key.member);
  removeDurably(draftPath);
  const written = writeKey(draftPath, key);
  const created = written.ok ? createStore(directory, contents) : written;
  if (created.ok) return commitDraftKey(directory, key.member);
  removeDurably(draftPath);
  return created;
}

/** Opens the state of a member that joined before, and locks it against a second agent. */
export function openState(directory: string, options: StoreOptions = {}): Result<OpenedState> {
  const checked = checkStateDirectory(directory);
  if (!checked.ok) return checked;
  const keyDropped = dropUsedPreparedKey(directory);
  if (!keyDropped.ok) return keyDropped;
  const closeFinished = finishInterruptedClose(directory);
  if (!closeFinished.ok) return closeFinished;
  const databaseCheck = checkHasDatabase(directory);
  if (!databaseCheck.ok) return databaseCheck;
  const store = openStore(directory, options);
  if (!store.ok) return store;
  const key = loadMemberKey(directory, store.value.identity.member);
  if (!key.ok) {
    store.value.close();
    return key;
  }
  removeLeftovers(directory);
  return ok({ key: key.value, store: store.value });
}

/** The temporary names of a key and of a database that were being created. */
const tempFilePattern = /^(key\.\w+\.new|hedgerow\.db\.[0-9a-f]{12}\.new(-journal)?)$/;

/** Removes the files of interrupted writes, which can hold keys. Call it only while a whole state is open and locked. */
function removeLeftovers(directory: string): void {
  removeDrafts(directory);
  try {
    for (const name of listDirectory(directory))
      if (tempFilePattern.test(name)) removeDurably(join(directory, name));
  } catch {
    // The state is usable, and the next start tries again.
  }
}

function checkHasDatabase(directory: string): Result<void> {
  const hasDatabase = existsSync(databasePath(directory));
  const hasKey = existsSync(keyPath(directory));
  if (hasDatabase) return ok(undefined);
  if (!hasKey) {
    return refuse(
      'state-missing',
      `There is no member in ${directory} yet. Create a cluster with \`hedgerow init\`, or join one with \`hedgerow join TOKEN\`.`,
    );
  }
  return refuse(
    'state-lost',
    `${directory} has a key but no database: the record of what this host owns and granted is lost, so it ` +
      'cannot run. Do not restore an old copy of the database: addresses would be allocated twice. ' +
      `${replaceMemberAdvice(directory)}.`,
  );
}

function loadMemberKey(directory: string, member: MemberId): Result<AgentKey> {
  if (!existsSync(keyPath(directory)) && existsSync(draftKeyPath(directory, member))) {
    const finished = commitDraftKey(directory, member);
    if (!finished.ok) return finished;
  }
  const key = loadKey(keyPath(directory));
  if (!key.ok && key.error.code === 'key-missing') {
    return refuse(
      'state-lost',
      `${directory} has a database but no key: without it this host cannot act as member ${member}. ` +
        `Restore the file ${keyPath(directory)} (a key never changes, so any copy will do), or move the ` +
        'directory away and join again as a new member.',
    );
  }
  if (!key.ok || key.value.member === member) return key;
  return refuse(
    'state-mixed',
    `The key in ${directory} belongs to ${key.value.member}, but the database belongs to ${member}. Restore the key and database of ` +
      'the same member; nothing was changed.',
  );
}

/** Renames the draft key to its final path. Code: `state-io`. */
export function commitDraftKey(directory: string, member: MemberId): Result<void> {
  try {
    renameDurably(draftKeyPath(directory, member), keyPath(directory));
    return ok(undefined);
  } catch (error) {
    return refuse('state-io', `The key could not be put in place: ${(error as Error).message}.`);
  }
}

/**
 * Returns the path of a key that is created before its member, so that a genesis can name that member as a founder.
 * `init` or `join` makes it the member's key, and removes the file.
 */
function preparedKeyPath(directory: string): string {
  return join(directory, 'prepared-key');
}

/** Stores a key for a future member, or returns the one that is already stored. Refuses a directory with a member. */
export function prepareKey(directory: string, key: AgentKey = createKey()): Result<AgentKey> {
  const unused = checkStateDirUnused(directory);
  if (!unused.ok) return unused;
  const prepared = prepareStateDirectory(directory);
  if (!prepared.ok) return prepared;
  const path = preparedKeyPath(directory);
  const existing = loadKey(path);
  if (existing.ok || existing.error.code !== 'key-missing') return existing;
  const written = writeKey(path, key);
  return written.ok ? ok(key) : written;
}

/** The key for a new member: the prepared one if it exists, otherwise a new one. */
export function keyForNewMember(directory: string): Result<AgentKey> {
  const existing = loadKey(preparedKeyPath(directory));
  return existing.ok || existing.error.code !== 'key-missing' ? existing : ok(createKey());
}

/** True if `prepareKey` has stored a key that no member uses yet. */
export function hasPreparedKey(directory: string): boolean {
  return existsSync(preparedKeyPath(directory));
}

/**
 * Deletes a prepared key that a crash has left beside its member. Otherwise a join after that member's end would use its
 * identity again. Code: `state-io`.
 */
function dropUsedPreparedKey(directory: string): Result<void> {
  if (!hasPreparedKey(directory) || checkStateDirUnused(directory).ok) return ok(undefined);
  try {
    return ok(deletePreparedKey(directory));
  } catch (error) {
    return refuse('state-io', `The used key could not be removed: ${(error as Error).message}.`);
  }
}

/** Deletes the prepared key, once it has become the member's or is no longer needed. */
export function deletePreparedKey(directory: string): void {
  removeDurably(preparedKeyPath(directory));
}
