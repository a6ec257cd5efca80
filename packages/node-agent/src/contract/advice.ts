// Messages that both the agent and the command line give.
import { silentHeartbeats } from '@hedgerow/core/internal/defaults';

/** The command that makes a member an operator. */
export function promotionCommand(member: string): string {
  return `hedgerow token create --role operator --for ${member} --authority-key FILE`;
}

/** A change of the authorities needs a majority of them, and a majority of two is both. */
export const twoKeysWarning: string =
  'with two authority keys, a change of the keys needs both, so a lost key can never be replaced. Create a third with ' +
  '"hedgerow authority create FILE", and add it with "hedgerow authority set KEY KEY KEY", run once with each of the two';

/** Explains why `afterMs` is not a valid `forgetAfterMs`. Undefined if it is valid or not set. */
export function forgetAfterProblem(
  afterMs: number | undefined,
  heartbeatMs: number,
): string | undefined {
  const leastMs = silentHeartbeats * heartbeatMs;
  if (afterMs === undefined || (afterMs >= leastMs && Number.isFinite(afterMs))) return undefined;
  return (
    `must be at least ${leastMs / 1000}s (${silentHeartbeats} heartbeats): a few lost messages would make a live node look dead. ` +
    'Choose a time that is longer than any reboot or network outage'
  );
}

/** Releases an address that is withheld for another machine. */
export const forcedReleaseCommand = 'hedgerow addr release ADDRESS --force';
