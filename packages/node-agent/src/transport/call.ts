/**
 * Calls a handler, and rethrows any exception as an uncaught one. An exception is a bug in Hedgerow, so it must end the
 * process and not just a stream.
 */
export function call(handler: () => void): void {
  try {
    handler();
  } catch (error) {
    queueMicrotask(() => {
      throw error;
    });
  }
}
