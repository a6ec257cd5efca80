/** Long computations that their caller can pause, so that an agent keeps answering meanwhile. */

/** A computation that yields wherever it can pause. It yields the number of items, such as entries, that it has just handled. */
export type Work<T> = Generator<number, T, void>;

/** Runs a computation to its end. */
export function runToEnd<T>(work: Work<T>): T {
  for (;;) {
    const step = work.next();
    if (step.done) return step.value;
  }
}

/** Runs a computation until it has handled at least `items` items. Returns its result if it ends before that. */
export function runSlice<T>(work: Work<T>, items: number): { readonly value: T } | undefined {
  for (let left = items; left > 0;) {
    const step = work.next();
    if (step.done) return step;
    left -= step.value;
  }
  return undefined;
}
