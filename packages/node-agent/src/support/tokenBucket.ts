/** Limits how often repeated work runs, without delaying work that is rare. */
import { setTimeout as sleep } from 'node:timers/promises';

/** The number of pauses that a quiet time saves. It covers the changes of one container that is replaced. */
const burstSize = 6;

/** A token bucket: a few runs follow each other at once, and later ones at intervals of `intervalMs`. */
export class TokenBucket {
  readonly #intervalMs: number;
  /** When the bucket is full again. */
  #fullAtMs = 0;

  constructor(intervalMs: number) {
    this.#intervalMs = intervalMs;
  }

  /** Counts a run that ended at `nowMs`, and returns the milliseconds until the next may begin. */
  recordRun(nowMs: number): number {
    this.#fullAtMs = Math.max(this.#fullAtMs, nowMs) + this.#intervalMs;
    return Math.max(0, this.#fullAtMs - nowMs - burstSize * this.#intervalMs);
  }

  /** Call it after each run. It resolves when the next may begin, and does not keep the process alive. */
  async pause(): Promise<void> {
    const delayMs = this.recordRun(performance.now());
    if (delayMs > 0) await sleep(delayMs, undefined, { ref: false });
  }
}
