/**
 * Timeouts that grow while this node is slow, so that it does not blame its peers for its own delays. The idea is
 * the local health multiplier of Lifeguard (arXiv 1707.00788). Here the event loop's delay sets the multiplier.
 */
import { loopDelays } from '../support/loopDelay.ts';

/** A timeout grows to at most this multiple. A higher value makes a slow node notice a dead peer later. */
export const maxStretch = 8;
/** Each such delay of the event loop adds 1 to the multiplier. `allowedMs` has room for a shorter one. */
const stepMs = 500;
/** How long a delay counts. */
const memoryMs = 30_000;

/** The current multiplier: 1 on a healthy node, and at most `maxStretch`. */
export function stretch(): number {
  const worstMs = Math.max(0, ...loopDelays.within(memoryMs));
  return Math.min(maxStretch, 1 + Math.floor(worstMs / stepMs));
}

/**
 * Calls `expire` once `ms` has passed as many times as the multiplier then says. Returns the function that cancels it.
 * The timer does not keep the process alive.
 */
export function afterStretched(
  ms: number,
  expire: () => void,
  multiplier: () => number = stretch,
): () => void {
  let periods = 0;
  let verdict: NodeJS.Immediate | undefined;
  const checkExpiry = (): void => {
    periods += 1;
    if (periods < multiplier()) timer.refresh();
    else expire();
  };
  // Let the event loop sample its delay and read the sockets first: after a stall, the answer may be unread.
  const timer = setTimeout(() => {
    verdict = setImmediate(checkExpiry);
  }, ms).unref();
  return () => {
    clearTimeout(timer);
    clearImmediate(verdict);
  };
}

/** Runs `work` with a signal that aborts with a `TimeoutError` after `ms` times the multiplier. */
export async function withinStretched<T>(
  ms: number,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const late = new AbortController();
  const cancel = afterStretched(ms, () =>
    late.abort(new DOMException('the operation timed out', 'TimeoutError')),
  );
  try {
    return await work(late.signal);
  } finally {
    cancel();
  }
}
