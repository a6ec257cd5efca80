/** The safety checks that could not run. */

import type { Waiting } from '@hedgerow/core/internal/cluster';
import { type WaitingArguments, waiting } from '@hedgerow/core/internal/diagnostics';
import type { Log } from '../../contract/log.ts';

/**
 * Records why a safety check could not run. An undefined `detail` means that the check ran, and clears the failure.
 * `status` shows the failure while it lasts, and the agent logs its beginning and its end.
 */
export function recordCheckFailure(
  { failedChecks, log }: { readonly failedChecks: Map<string, Waiting>; readonly log: Log },
  check: keyof WaitingArguments['blind'],
  detail: string | undefined,
): void {
  if (detail === undefined) {
    if (failedChecks.delete(check)) log.info({ check }, 'the safety check runs again');
    return;
  }
  const entry = waiting('blind', check, { detail });
  if (!failedChecks.has(check)) log.warn({ check }, entry.message);
  failedChecks.set(check, entry);
}
