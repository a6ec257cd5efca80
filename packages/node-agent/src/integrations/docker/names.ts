/**
 * Tells the agent the names of Docker's containers. Each update lists all containers, so a missed event leaves no
 * outdated name behind.
 */
import { existsSync, rmSync } from 'node:fs';
import { type ClientRequest, request } from 'node:http';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { agentPath } from '@hedgerow/core/claims';
import { dnsProbePath } from '@hedgerow/core/internal/podNames';
import type { Log } from '../../contract/log.ts';
import { dockerFileText, dockerNamesPath } from '../../host/dns/dockerFile.ts';
import { ensureDirectory, replaceFile } from '../../host/dns/hostsFiles.ts';
import { TreeWatch } from '../../support/treeWatch.ts';
import { engineAgent } from './connection.ts';
import { ContainerNames } from './containerNames.ts';

interface Options {
  readonly runDir: string;
  readonly engine: string;
  readonly log: Pick<Log, 'warn'>;
}

/** The driver collects Docker's events for this long, and then lists the containers once. */
const batchMs = 200;
/** The driver waits this long before it retries a failed listing of the containers. */
const retryMs = 2000;
/** The driver lists the containers again this long after Docker could not inspect one of them. */
const incompleteMs = 5000;
/** In case it missed an event, the driver lists the containers this often. */
const refreshMs = 600_000;

const filters = {
  type: ['container', 'network'],
  event: ['start', 'die', 'destroy', 'rename', 'connect', 'disconnect'],
};
const eventsPath = `/events?filters=${encodeURIComponent(JSON.stringify(filters))}`;

/**
 * Keeps the file with the DNS names of Docker's containers current. While the agent's option `dns` is off, the follower
 * only waits for that to change.
 */
export class NameFollower {
  readonly #options: Options;
  readonly #watch: TreeWatch;
  readonly #containers: ContainerNames;
  #events: ClientRequest | undefined;
  #timer: NodeJS.Timeout | undefined;
  /** True if the driver must list Docker's containers again. It does so only while the option `dns` is on. */
  #isDue = true;
  #lastFailure = '';
  #wake = (): void => undefined;

  constructor(options: Options) {
    this.#options = options;
    this.#containers = new ContainerNames(options.engine);
    this.#watch = new TreeWatch(dirname(dockerNamesPath(options.runDir)), 1, () => this.#wake());
  }

  /** Updates the file of container names after each change, until the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    signal.addEventListener('abort', () => this.#wake());
    while (!signal.aborted) {
      const woken = new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
      await this.#update(signal).catch((error: Error) => signal.aborted || this.#fail(error));
      await woken;
      await sleep(batchMs, undefined, { signal }).catch(() => undefined);
    }
    this.#watch.stop();
    this.#unsubscribe();
  }

  /** Schedules a new listing of the containers, for example after Docker has sent an event or requested an address. */
  changed(): void {
    if (this.#isDue) return;
    this.#isDue = true;
    this.#wake();
  }

  async #update(signal: AbortSignal): Promise<void> {
    const { runDir } = this.#options;
    const path = dockerNamesPath(runDir);
    const wasDue = this.#isDue;
    this.#isDue = false;
    // Create the subdirectory, so that the driver can watch it. A watch on the run directory itself would wake the
    // driver each time that the agent rewrites agent.json.
    if (existsSync(agentPath(runDir))) ensureDirectory(dirname(path));
    this.#watch.renew();
    if (!existsSync(dnsProbePath(runDir))) {
      this.#unsubscribe();
      if (existsSync(path)) rmSync(path);
      this.#isDue = true;
      return;
    }
    if (!wasDue) return;
    this.#listAfter(refreshMs);
    this.#events ??= this.#subscribe();
    const { file, isComplete } = await this.#containers.list(signal);
    replaceFile(path, dockerFileText(file));
    if (!isComplete) this.#listAfter(incompleteMs);
  }

  #subscribe(): ClientRequest {
    const events = subscribe(this.#options.engine, () => this.changed());
    return events.on('close', () => {
      if (this.#events !== events) return;
      this.#events = undefined;
      this.#isDue = false;
      this.#listAfter(retryMs);
    });
  }

  #unsubscribe(): void {
    clearTimeout(this.#timer);
    this.#events?.destroy();
    this.#events = undefined;
  }

  #listAfter(delayMs: number): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.changed(), delayMs).unref();
  }

  #fail({ message }: Error): void {
    if (message !== this.#lastFailure)
      this.#options.log.warn(
        {},
        `cannot update the names of containers, and will retry: ${message}`,
      );
    this.#lastFailure = message;
    this.#listAfter(retryMs);
  }
}

/**
 * Subscribes to Docker's events. Calls `onChange` once the stream is open, and after each event. The request is
 * destroyed when the stream ends.
 */
function subscribe(socketPath: string, onChange: () => void): ClientRequest {
  const call = request({ socketPath, path: eventsPath, agent: engineAgent }, (response) => {
    response.on('data', onChange).on('close', () => call.destroy());
    onChange();
  });
  return call.on('error', () => call.destroy()).end();
}
