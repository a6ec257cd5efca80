/** Keeps values and updates out of the name log until every member can read them. An older replica would drop a value. */

import { ok, type Result, refuse } from '@hedgerow/core';
import { nameValueLevel } from '@hedgerow/core/internal/membership';
import { checkFeatureLevel } from '../../member/admission/levels.ts';
import type { Parts } from '../../member/runtime/parts.ts';
import { waitUntil } from '../../support/waitUntil.ts';
import { sharedNamesOf } from '../state.ts';
import type { WaitOptions } from './nameLog.ts';

type Dependencies = Pick<Parts, 'audience' | 'env' | 'shell' | 'features'>;

/** How long a call waits for a member that has just joined or restarted to announce its feature level. */
const announcementTimeoutMs = 5_000;
const pollMs = 50;

/** Refuses while a member may be unable to read values. Codes: `too-old`, `version-unknown`. */
export function checkValueSupport(parts: Dependencies): Result<void> {
  if (sharedNamesOf(parts).table.revision > 0) return ok(undefined);
  return checkFeatureLevel(
    parts,
    nameValueLevel,
    'A value, an update or a conditional release of a name',
  );
}

/** Like `checkValueSupport`, but first waits briefly for missing announcements. Further code: `aborted`. */
export async function awaitValueSupport(
  parts: Dependencies,
  { waitMs = announcementTimeoutMs, signal }: WaitOptions,
): Promise<Result<void>> {
  await waitUntil(() => signal?.aborted || checkValueSupport(parts).ok, {
    timeoutMs: Math.min(waitMs, announcementTimeoutMs),
    intervalMs: pollMs,
  });
  if (!signal?.aborted) return checkValueSupport(parts);
  return refuse('aborted', 'The caller stopped waiting; nothing was changed.');
}
