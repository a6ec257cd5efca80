import type { Host } from '@hedgerow/core/internal/claims';

/** The file by which the agent counts and wakes a waiting ADD. */
export interface PortTicket {
  /**
   * Sleeps until the agent writes to the ticket, for at most `ms`. Returns at once if the agent has written since the
   * last sleep.
   */
  sleepMs(ms: number): void;
  /** Closes the file without removing it. */
  close(): void;
}

/** The plugin's interface to the operating system. All calls are synchronous. */
export interface Port extends Host {
  /** An environment variable, or undefined. */
  env(name: string): string | undefined;
  /** All of standard input as text, or undefined when it has more than `maxBytes`. */
  readInput(maxBytes: number): string | undefined;
  /**
   * Writes the response to standard output, which carries nothing else. Returns false if there is no reader or the write was
   * incomplete.
   */
  answer(text: string): boolean;
  /** Writes a line to standard error. */
  log(line: string): void;
  /** Appends a line to a file. Does nothing if the file does not exist or is too large. */
  append(path: string, line: string): void;
  /** A monotonic clock in milliseconds, with an arbitrary origin. */
  nowMs(): number;
  sleepMs(ms: number): void;
  /** Creates a ticket, or returns undefined if that fails. An ADD without a ticket polls for a new block. */
  openTicket?(path: string): PortTicket | undefined;
  /** Reads a short file of the host, and follows symlinks. Returns an empty string if that fails. */
  readText?(path: string): string;
  /** 32 fresh random hex digits. */
  randomId(): string;
}
