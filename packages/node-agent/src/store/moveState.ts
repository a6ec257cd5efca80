// Moves the state of a member to another directory of the same file system. The database decides where the member is:
// whoever is killed half-way leaves it in one of the two, whole, and nothing that counts in the other.
import { linkSync, renameSync, rmSync } from 'node:fs';
import { type Result, refuse } from '@hedgerow/core';
import { fileErrorText } from '../support/fileErrorText.ts';
import { syncDirectory } from './createStore.ts';
import { checkUnused, draftKeyPath, finishKey, keyPath, openState } from './state.ts';
import { prepareStateDirectory } from './stateDirectory.ts';
import { databasePath } from './store.ts';

/** `to` is made where it is missing. Codes: those of `openState` and `checkUnused`. */
export function moveState(from: string, to: string): Result<void> {
  const state = openState(from);
  if (!state.ok) return state;
  const { member } = state.value.key;
  // What is in its log goes into the file.
  state.value.store.close();
  const prepared = prepareStateDirectory(to);
  if (!prepared.ok) return prepared;
  const unused = checkUnused(to);
  if (!unused.ok) return unused;
  const [leaving, coming] = [draftKeyPath(from, member), draftKeyPath(to, member)];
  try {
    rmSync(coming, { force: true });
    // Under this name it counts with a database beside it, and without one it does not.
    renameSync(keyPath(from), leaving);
    linkSync(leaving, coming);
    syncDirectory(to);
    renameSync(databasePath(from), databasePath(to));
    syncDirectory(to);
    syncDirectory(from);
    rmSync(leaving);
  } catch (error) {
    return refuse(
      'state-io',
      `The state in ${from} could not be moved to ${to}: ${fileErrorText(error)}. Nothing was changed.`,
    );
  }
  return finishKey(to, member);
}
