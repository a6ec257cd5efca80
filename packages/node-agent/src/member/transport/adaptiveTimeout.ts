/**
 * Timeouts that grow while this node is slow, so that it does not blame its peers for its own delays. The idea is
 * the local health multiplier of Lifeguard (arXiv 1707.00788). Here the event loop's delay sets the multiplier.
 */
import { loopDelays } from '../../support/loopDelay.ts';

/** A timeout grows to at most this multiple. A higher value makes a slow node notice a dead peer later. */
export const maxTimeoutFactor = 8;
/** Each such delay of the event loop adds 1 to the multiplier. `roundTripsTimeoutMs` has room for a shorter one. */
const loopDelayPerFactorMs = 500;
/** How long a delay counts. */
const delayWindowMs = 30_000;

/** The current multiplier: 1 on a healthy node, and at most `maxTimeoutFactor`. */
export function timeoutFactor(): number {
  const maxLoopDelayMs = Math.max(0, ...loopDelays.within(delayWindowMs));
  return Math.min(maxTimeoutFactor, 1 + Math.floor(maxLoopDelayMs / loopDelayPerFactorMs));
}

/**
 * Calls `onTimeout` once `ms` has passed as many times as the multiplier then says. Returns the function that cancels it.
 * The timer does not keep the process alive.
 */
export function setAdaptiveTimeout(
  ms: number,
  onTimeout: () => void,
  multiplier: () => number = timeoutFactor,
): () => void {
  let elapsedPeriods = 0;
  let pendingCheck: NodeJS.Immediate | undefined;
  const checkExpiry = (): void => {
    elapsedPeriods += 1;
    if (elapsedPeriods < multiplier()) timer.refresh();
    else onTimeout();
  };
  // Let the event loop sample its delay and read the sockets first: after a stall, the answer may be unread.
  const timer = setTimeout(() => {
    pendingCheck = setImmediate(checkExpiry);
  }, ms).unref();
  return () => {
    clearTimeout(timer);
    clearImmediate(pendingCheck);
  };
}

/** Runs `work` with a signal that aborts with a `TimeoutError` after `ms` times the multiplier. */
export async function withAdaptiveTimeout<T>(
  ms: number,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const controller = new AbortController();
  const cancel = setAdaptiveTimeout(ms, () =>
    controller.abort(new DOMException('the operation timed out', 'TimeoutError')),
  );
  try {
    return await work(controller.signal);
  } finally {
    cancel();
  }
}
