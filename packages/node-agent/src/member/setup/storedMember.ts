/** Reads the member of a state directory, and moves it aside for a new one. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ok, type Result } from '@hedgerow/core';
import { removeDurably } from '../../support/disk.ts';
import { type MembershipEnd, readMembershipEnd } from '../runtime/memberEnd.ts';
import {
  archiveDamagedState,
  checkStateDirUnused,
  damagedState,
  ephemeralNoteKey,
  moveState,
  openState,
} from '../store/index.ts';
import { type Born, readExistingMember } from './createMember.ts';

/** The member of a state directory. `end` is set if its membership has ended. */
export interface StoredMember extends Born {
  readonly end?: MembershipEnd;
  readonly ephemeral?: true;
}

/** Returns the member that the state directory belongs to, if any. Codes: those of `openState`. */
export function readStoredMember(stateDir: string): Result<StoredMember | undefined> {
  const finished = finishStateReplacement(stateDir);
  if (!finished.ok) return finished;
  if (checkStateDirUnused(stateDir).ok) return ok(undefined);
  const state = openState(stateDir);
  if (!state.ok) return state;
  const { key, store } = state.value;
  const born = { member: key.member, network: store.identity.network };
  const end = readMembershipEnd(state.value);
  const mark = store.note(ephemeralNoteKey);
  store.close();
  if (!end.ok) return end;
  if (!mark.ok) return mark;
  return ok({
    ...born,
    ...(end.value && { end: end.value }),
    ...(mark.value !== undefined && { ephemeral: true }),
  });
}

/** The folder that keeps the state of a replaced member. */
export function formerStatePath(stateDir: string): string {
  return join(stateDir, 'former');
}

/** Moves an ended or damaged member out of the state directory. Codes: those of `moveState`. */
export function archiveMember(stateDir: string): Result<void> {
  const damaged = damagedState(stateDir);
  if (damaged !== undefined) return archiveDamagedState(stateDir, damaged);
  const former = formerStatePath(stateDir);
  removeDurably(former, { recursive: true });
  return moveState(stateDir, former);
}

/** The folder in which a new member joins, before it replaces the old one. */
export function stagingPath(stateDir: string): string {
  return join(stateDir, 'next');
}

/** Completes a replacement that was interrupted after the old state was archived, by moving the new one into place. */
export function finishStateReplacement(stateDir: string): Result<void> {
  const stagingDir = stagingPath(stateDir);
  if (!existsSync(stagingDir) || !checkStateDirUnused(stateDir).ok) return ok(undefined);
  const newMember = readExistingMember(stagingDir);
  const moved =
    newMember.ok && newMember.value !== undefined ? moveState(stagingDir, stateDir) : newMember;
  if (!moved.ok) return moved;
  removeDurably(stagingDir, { recursive: true });
  return ok(undefined);
}
