// How long a place rests after a dial that failed.
import { redialMs } from '@hedgerow/core/cluster';
import type { DialFault } from './types.ts';

/** Pause after the first failure; doubles up to `redialMs`. */
const firstPauseMs = 250;
/** A node that reaches nobody waits for its dials and little else: it may make one so often, all its members together. */
const alonePauseMs = 4000;

/** Faults that do not pass quickly: pause at once as long as after many failures. */
const lasting: ReadonlySet<DialFault> = new Set([
  'wrong-key',
  'other-network',
  'other-version',
  'not-admitted',
]);

/**
 * The pause before jitter, after so many `failures` in a row. `cutOffFrom` counts the members to stay connected with
 * while none of them is, and is 0 otherwise.
 */
export function pauseAfterMs(fault: DialFault, failures: number, cutOffFrom: number): number {
  if (lasting.has(fault)) return redialMs;
  const doubledMs = firstPauseMs * 2 ** Math.min(failures - 1, 16);
  return Math.min(doubledMs, redialMs, cutOffFrom === 0 ? redialMs : alonePauseMs * cutOffFrom);
}
