/** Limits how often repeated work runs, without delaying work that is rare. */
import { setTimeout as sleep } from 'node:timers/promises';

/** The number of pauses that a quiet time saves. It covers the changes of one container that is replaced. */
const burst = 6;

/** A token bucket: a few runs follow each other at once, and later ones at intervals of `gapMs`. */
export class TokenBucket {
  readonly #gapMs: number;
  /** When the bucket is full again. */
  #fullAtMs = 0;

  constructor(gapMs: number) {
    this.#gapMs = gapMs;
  }

  /** Counts a run that ended at `nowMs`, and returns the milliseconds until the next may begin. */
  count(nowMs: number): number {
    this.#fullAtMs = Math.max(this.#fullAtMs, nowMs) + this.#gapMs;
    return Math.max(0, this.#fullAtMs - nowMs - burst * this.#gapMs);
  }

  /** Call it after each run. It resolves when the next may begin, and does not keep the process alive. */
  async pause(): Promise<void> {
    const delayMs = this.count(performance.now());
    if (delayMs > 0) await sleep(delayMs, undefined, { ref: false });
  }
}
