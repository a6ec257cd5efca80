/** Runs the servers that an agent can do without. One that cannot start is reported and retried, and never stops the agent. */
import type { Result } from '@hedgerow/core';
import { type Condition, warning, warningText } from '@hedgerow/core/internal/diagnostics';
import type { Log } from '../contract/log.ts';
import type { Status } from '../contract/status.ts';

/** A service that must be closed before the agent stops. */
export interface Closable {
  close(): Promise<void>;
}

/** The pause after a failed start. Milliseconds. */
const retryDelayMs = 5_000;

/** The server that the option `http` or `ui` asks for. */
export class OptionalServer implements Closable {
  /** Why the last start failed, until one succeeds. */
  problem: Condition | undefined;
  readonly #option: 'http' | 'ui';
  readonly #listen: () => Promise<Result<Closable>>;
  readonly #log: Log;
  #attempt: Promise<Closable | undefined> | undefined;
  #retry: NodeJS.Timeout | undefined;

  constructor(option: 'http' | 'ui', listen: () => Promise<Result<Closable>>, log: Log) {
    this.#option = option;
    this.#listen = listen;
    this.#log = log;
  }

  /** Resolves after one attempt, whatever its result. */
  async start(): Promise<void> {
    this.#attempt = this.#tryToListen();
    await this.#attempt;
  }

  async close(): Promise<void> {
    const server = await this.#attempt;
    clearTimeout(this.#retry);
    await server?.close();
  }

  async #tryToListen(): Promise<Closable | undefined> {
    const option = this.#option;
    const started = await this.#listen();
    if (started.ok) {
      if (this.problem !== undefined) this.#log.info({}, `the server of --${option} now runs`);
      this.problem = undefined;
      return started.value;
    }
    const problem = warning('server-down', 'start', { option, detail: started.error.message });
    if (problem.message !== this.problem?.message) this.#log.error({}, warningText(problem));
    this.problem = problem;
    this.#retry = setTimeout(() => void this.start(), retryDelayMs);
    return undefined;
  }
}

/** Adds a warning to the status for each server that does not run. */
export function withServerWarnings(status: Status, servers: readonly OptionalServer[]): Status {
  const problems = servers.flatMap(({ problem }) => problem ?? []);
  if (problems.length === 0) return status;
  return {
    ...status,
    notices: [...(status.notices ?? []), ...problems],
  };
}
