/** Replaces an ended member with a new one. */

import { existsSync } from 'node:fs';
import { ok, type Result } from '@hedgerow/core';
import { removeDurably } from '../../support/disk.ts';
import { decodeToken } from '../identity/token/index.ts';
import { checkStateDirUnused } from '../store/index.ts';
import { type Born, readExistingMember } from './createMember.ts';
import { type JoinOptions, joinWithKeyRequest } from './joinCluster.ts';
import {
  archiveMember,
  finishStateReplacement,
  readStoredMember,
  stagingPath,
} from './storedMember.ts';

/**
 * Joins as a new member. If the state directory has an ended member, the new one joins in a subfolder first, so a
 * refusal changes nothing. The old state then moves to `former`, replacing what was there; a damaged state gets a
 * folder of its own. Without `ephemeral`, the new member is as the old one was. Codes: those of `joinCluster`.
 */
export async function joinAsNewMember(
  options: JoinOptions,
  needsEncryption = false,
): Promise<Result<Born>> {
  const { stateDir, token } = options;
  const ephemeral = options.ephemeral ?? wasEphemeral(stateDir);
  const joinInto = (directory: string): Promise<Result<Born>> =>
    joinWithKeyRequest({ ...options, ephemeral, stateDir: directory }, undefined, {
      needsEncryption,
    });
  if (checkStateDirUnused(stateDir).ok) return joinInto(stateDir);
  const stagingDir = stagingPath(stateDir);
  const stagedMember = existsSync(stagingDir) ? readExistingMember(stagingDir) : ok(undefined);
  if (!stagedMember.ok) return stagedMember;
  const decoded = decodeToken(token);
  if (!decoded.ok) return decoded;
  // An earlier attempt may have been admitted, and killed before it moved its state into place.
  const isReady = stagedMember.value?.network === decoded.value.invitation.network;
  if (stagedMember.value !== undefined && !isReady) removeDurably(stagingDir, { recursive: true });
  const newMember = isReady ? ok(stagedMember.value) : await joinInto(stagingDir);
  if (!newMember.ok) return newMember;
  const archived = archiveMember(stateDir);
  const moved = archived.ok ? finishStateReplacement(stateDir) : archived;
  return moved.ok ? newMember : moved;
}

function wasEphemeral(stateDir: string): boolean {
  if (checkStateDirUnused(stateDir).ok) return false;
  const stored = readStoredMember(stateDir);
  return stored.ok && stored.value?.ephemeral === true;
}
