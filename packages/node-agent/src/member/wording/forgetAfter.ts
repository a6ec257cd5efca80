/** The check of `forgetAfterMs`, which the agent and the command line share. */
import { silentHeartbeats } from '@hedgerow/core/internal/register';

/** Explains why `forgetAfterMs` is not a valid `forgetAfterMs`. Undefined if it is valid or not set. */
export function forgetAfterProblem(
  forgetAfterMs: number | undefined,
  heartbeatMs: number,
): string | undefined {
  const minMs = silentHeartbeats * heartbeatMs;
  if (forgetAfterMs === undefined || (forgetAfterMs >= minMs && Number.isFinite(forgetAfterMs)))
    return undefined;
  return (
    `must be at least ${minMs / 1000}s (${silentHeartbeats} heartbeats): a few lost messages would make a live host look dead. ` +
    'Choose a time that is longer than any reboot or network outage'
  );
}
