// Waiting for something to become true: tests wait for conditions, never for a time to pass.

import { setTimeout as sleep } from 'node:timers/promises';
import { patienceMs } from './patience.ts';

/**
 * A poll that starts a program would occupy a core for the whole wait, so a test pauses for as long as its last poll took, up to this limit.
 * Benchmarks measure their waits, and do without that pause.
 */
const maxPauseMs = process.env['VITEST'] === undefined ? 0 : 500;

/**
 * The first value that is neither false nor undefined; an exception counts as not yet. Rejects after
 * `timeoutMs` with `label` and the last exception.
 */
export async function until<T>(
  label: string,
  check: () => T | false | undefined | Promise<T | false | undefined>,
  timeoutMs = patienceMs,
): Promise<T> {
  const beganMs = performance.now();
  let lastError = '';
  for (;;) {
    const checkStartMs = performance.now();
    try {
      const found = await check();
      if (found !== false && found !== undefined) return found;
      lastError = '';
    } catch (error) {
      lastError = `: ${(error as Error).message}`;
    }
    const waitedMs = performance.now() - beganMs;
    if (waitedMs > timeoutMs) throw new Error(`waited in vain until ${label}${lastError}`);
    // A check costs the agent under test CPU time, so a long wait checks less often.
    const pauseMs = Math.min(200, Math.max(15, waitedMs / 10));
    const checkDurationMs = performance.now() - checkStartMs;
    await sleep(Math.max(pauseMs, Math.min(checkDurationMs, maxPauseMs)));
  }
}
