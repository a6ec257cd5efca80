/** Releases a name of the `durable=only` pools only if it still has the revision that the caller saw. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { DurableAllocation } from '../../contract/durable.ts';
import type { Parts } from '../runtime/parts.ts';
import { type DurableOnlyQuery, submitValueCommand } from './sharedNames.ts';
import { checkRevision } from './sharedUpdate.ts';

/** See `DurableRelease.ifRevision`. `NameRelease.conditional` explains the two answers that this function translates. */
export async function releaseAtRevision(
  parts: Pick<Parts, 'env' | 'shell' | 'sharedNames'>,
  { pools, name, address, signal }: DurableOnlyQuery,
  ifRevision: number,
): Promise<Result<readonly DurableAllocation[]>> {
  const revisionCheck = checkRevision(ifRevision);
  if (!revisionCheck.ok) return revisionCheck;
  const releaseRequest = { name, address, ifRevision };
  const released = await submitValueCommand(
    parts,
    { type: 'release', pools, conditional: releaseRequest },
    { signal },
  );
  if (!released.ok) return released.error.code === 'unknown-name' ? ok([]) : released;
  if (released.value.length > 0) return released;
  return refuse(
    'too-old',
    'Nothing was released, because the call reached a replica of 0.4.0, which cannot check `ifRevision` in a release. Upgrade all replicas, then repeat the call.',
  );
}
