/** Waits for a condition that no event announces. */
import pWaitFor from 'p-wait-for';

/** How long and how often to check. The wait keeps the process alive. */
interface Patience {
  readonly timeoutMs: number;
  readonly intervalMs: number;
}

/**
 * Resolves to true as soon as `isDone` holds, or to false if it does not when the time is up. It checks once more at the
 * end, because the process may have been suspended since the last check.
 */
export async function waitUntil(
  isDone: () => boolean | Promise<boolean>,
  { timeoutMs, intervalMs }: Patience,
): Promise<boolean> {
  return pWaitFor<boolean>(async () => (await isDone()) && pWaitFor.resolveWith(true), {
    interval: intervalMs,
    timeout: { milliseconds: Math.max(0, Math.ceil(timeoutMs)), fallback: isDone },
  });
}
