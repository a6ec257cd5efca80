/** Records how long this process waits for its disk and its event loop. All agents in one process share the records. */

interface Timing {
  readonly ms: number;
  readonly endMs: number;
}

/** The latest durations of one kind, in milliseconds. */
export class Timings {
  readonly #capacity: number;
  readonly #latest: Timing[] = [];
  readonly #listeners = new Set<(ms: number) => void>();
  #count = 0;

  constructor(capacity: number) {
    this.#capacity = capacity;
  }

  /** How many durations were ever recorded. */
  get count(): number {
    return this.#count;
  }

  /** Records a duration that has just ended. */
  record(ms: number): void {
    this.#count += 1;
    if (this.#latest.push({ ms, endMs: performance.now() }) > this.#capacity) this.#latest.shift();
    for (const listener of this.#listeners) listener(ms);
  }

  /** Those of the latest durations that ended in the last `windowMs`, oldest first. */
  within(windowMs: number): readonly number[] {
    const sinceMs = performance.now() - windowMs;
    return this.#latest.filter(({ endMs }) => endMs >= sinceMs).map(({ ms }) => ms);
  }

  /** Drops the latest durations. */
  clear(): void {
    this.#latest.length = 0;
  }

  /** Passes each new duration to `listener`, until the returned function is called. */
  watch(listener: (ms: number) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }
}

/** The durations of the database's syncs. */
export const diskSyncTimes: Timings = new Timings(8);
