/**
 * Gives the exceptions of background work one way out. They end the daemon, which its supervisor restarts. In the
 * library they become process warnings, because its bundle guards every scheduled callback: see scripts/build/realClock.mjs.
 */

/** Reports an exception that no caller can handle. */
export function reportBug(error: unknown): void {
  queueMicrotask(() => {
    throw error;
  });
}

/** Calls a handler. An exception is reported, and does not end the caller's stream or loop. */
export function callReportingBugs(handler: () => void): void {
  try {
    handler();
  } catch (error) {
    reportBug(error);
  }
}

/** Lets work continue without waiting for it. Use it instead of `void`, because an unhandled rejection ends any program. */
export function detach(work: Promise<unknown> | undefined): void {
  work?.catch(reportBug);
}
