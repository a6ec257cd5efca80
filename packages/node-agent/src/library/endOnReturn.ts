/** Lets `return()` end an iteration that waits. A generator would queue that call behind the pending `next()`. */

/** Starts an iteration with a signal that aborts when `signal` does, or when the reader calls `return()`. */
export function endOnReturn<T>(
  signal: AbortSignal | undefined,
  start: (signal: AbortSignal) => AsyncIterableIterator<T>,
): AsyncIterableIterator<T> {
  const returned = new AbortController();
  const iterator = start(AbortSignal.any([returned.signal, signal ?? returned.signal]));
  const end = iterator.return?.bind(iterator);
  iterator.return = async (value) => {
    returned.abort();
    return (await end?.(value)) ?? { done: true, value };
  };
  return iterator;
}
