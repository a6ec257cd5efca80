/** Pauses between attempts to reach the Kubernetes API. */
import { setTimeout as sleep } from 'node:timers/promises';

/** Doubles with each failure in a row, up to 32 times `firstMs`. A random half is left out, so that clients do not retry together. */
export function backoffMs(failures: number, firstMs: number): number {
  return firstMs * Math.min(2 ** (failures - 1), 32) * (1 - Math.random() / 2);
}

/** Sleeps, but no longer than until the signal. */
export function pause(ms: number, signal: AbortSignal): Promise<void> {
  return sleep(ms, undefined, { signal }).catch(() => undefined);
}
