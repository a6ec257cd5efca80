/** The timers of those parts of the agent that the simulator also runs, in virtual time. */

/** Schedules callbacks. All times are milliseconds. */
export interface Timers {
  /** Calls back in the next turn of the event loop. */
  soon(action: () => void): void;
  /** Calls back once. This timer does not keep the process alive. */
  after(delayMs: number, action: () => void): void;
  /** Calls back repeatedly, until `stop`. */
  every(intervalMs: number, action: () => void): { stop(): void };
}

/** The timers of Node's event loop. */
export const realTimers: Timers = {
  soon: (action) => void setImmediate(action),
  after: (delayMs, action) => void setTimeout(action, delayMs).unref(),
  every(intervalMs, action) {
    const timer = setInterval(action, intervalMs);
    return { stop: () => clearInterval(timer) };
  },
};
