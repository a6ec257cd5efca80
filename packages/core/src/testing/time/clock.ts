/** A node's clock is a linear function of virtual time. Faults can change its offset and its rate. */

/** Monotonic milliseconds as a node sees them. */
export class Clock {
  private baseMs = 0;
  private baseLocalMs = 0;
  private rate = 1;
  private baseGainMs = 0;

  /** @internal The milliseconds that jumps and fast rates have added so far. Slow periods subtract nothing. */
  gainMs(nowMs: number): number {
    return this.baseGainMs + (nowMs - this.baseMs) * Math.max(0, this.rate - 1);
  }

  /** The clock's reading at a virtual time, in milliseconds. */
  localMs(nowMs: number): number {
    return this.baseLocalMs + (nowMs - this.baseMs) * this.rate;
  }

  /** The virtual time at which the clock shows `localMs`. Infinite while the clock is stopped. */
  worldMs(localMs: number): number {
    if (this.rate === 0) return Number.POSITIVE_INFINITY;
    return this.baseMs + (localMs - this.baseLocalMs) / this.rate;
  }

  /**
   * At `nowMs`, advances the clock by `aheadMs`, then runs it at `rate` local milliseconds per virtual one (0 stops it). The clock
   * is monotonic.
   */
  change(nowMs: number, rate: number, aheadMs: number): void {
    this.baseLocalMs = this.localMs(nowMs) + aheadMs;
    this.baseGainMs = this.gainMs(nowMs) + aheadMs;
    this.baseMs = nowMs;
    this.rate = rate;
  }
}
