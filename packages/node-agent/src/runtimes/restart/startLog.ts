/** Logs the attempts to start containers, for Docker and Podman alike. */
import type { Log } from '../../member/index.ts';

/** Logs why a container waits once, and again only when the reason changes. */
export class StartLog {
  readonly #log: Log;
  /** The last logged reason of each waiting container, by name. */
  readonly #reasons = new Map<string, string>();

  constructor(log: Log) {
    this.#log = log;
  }

  /** Reports a failed start that will be retried. */
  logWaiting(container: string, reason: string): void {
    // Ignore durations, because they change with every attempt.
    const reasonWithoutTimes = reason.replace(/\b[\d.]+ ?(ms|s|min|m|h|d)\b/g, '');
    if (this.#reasons.get(container) === reasonWithoutTimes) return;
    this.#reasons.set(container, reasonWithoutTimes);
    this.#log.warn({ container, reason }, 'a container is waiting for an address');
  }

  /** Reports a successful start. */
  logStarted(container: string): void {
    this.#reasons.delete(container);
    this.#log.info({ container }, 'started a container');
  }

  /** Reports a failed start that will not be retried. */
  logFailed(container: string, error: string): void {
    this.#reasons.delete(container);
    this.#log.warn({ container, error }, 'cannot start a container, and will not retry');
  }
}
