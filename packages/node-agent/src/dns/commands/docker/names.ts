/**
 * Tells the agent the names of Docker's containers. An update reads the containers that Docker's events name, or all
 * of them if an event may have been missed. It also has the missing links of projects added.
 */
import { existsSync, rmSync } from 'node:fs';
import type { ClientRequest } from 'node:http';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { agentPath, dnsProbePath } from '@hedgerow/core/internal/claims';
import {
  type DockerContainer,
  dockerNamesFileText,
  dockerNamesPath,
} from '../../../containers/rundir/dockerNames.ts';
import type { ContainerWatcher } from '../../../runtimes/docker/driver.ts';
import { TokenBucket } from '../../../support/tokenBucket.ts';
import { TreeWatch } from '../../../support/treeWatch.ts';
import { ensureDirectory, replaceFile } from '../../hostsFiles.ts';
import { ContainerNames } from './containerNames.ts';
import { type ChangedContainers, subscribeToEvents } from './events.ts';
import { type LinkerOptions as Options, ProjectLinker } from './linker.ts';

/** During a long burst of events, the driver lists containers at this interval. */
const burstIntervalMs = 200;
/** The driver waits this long before it retries a failed listing of the containers. */
const retryDelayMs = 2000;
/** The driver asks again this long after Docker could not inspect a container. */
const reinspectDelayMs = 5000;
/** How long after its creation a container waits for the clients that need links because of it. */
const separationTimeoutMs = 5000;
/** In case it missed an event, the driver lists the containers this often. */
const refreshIntervalMs = 600_000;

/**
 * Keeps the file with the DNS names of Docker's containers current. While the agent's option `dns` is off, the follower
 * only waits for that to change.
 */
export class NameWatcher implements ContainerWatcher {
  readonly #options: Options;
  readonly #watch: TreeWatch;
  readonly #containers: ContainerNames;
  readonly #linker: ProjectLinker;
  #listed: readonly DockerContainer[] = [];
  #events: ClientRequest | undefined;
  #timer: NodeJS.Timeout | undefined;
  #incompleteTimer: NodeJS.Timeout | undefined;
  readonly #rateLimit = new TokenBucket(burstIntervalMs);
  /** The containers that the driver must list again. It does so only while the option `dns` is on. */
  #dueContainers: ChangedContainers | undefined = 'all';
  /** Resolves when no client can mistake the newest container for a service of its own project. */
  #separated: Promise<void> = Promise.resolve();
  #onSeparated: (() => void)[] = [];
  #lastFailure = '';
  #wake = (): void => undefined;

  constructor(options: Options) {
    this.#options = options;
    this.#containers = new ContainerNames(options.engine);
    this.#linker = new ProjectLinker(options, (id) => {
      if (id === undefined) return this.#listAfter(retryDelayMs);
      this.#containers.invalidate(id);
      this.#schedule([id]);
    });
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
    }
    this.#watch.stop();
    await this.#linker.settled();
    this.#unsubscribe();
  }

  /** Waits, for a limited time, until a new container would answer to no other project's name. */
  async beforeAddress(): Promise<void> {
    // The request shows that Docker runs, so subscribe at once if its events were lost.
    if (this.#events === undefined) this.#schedule('all');
    await this.#separated;
  }

  /** Returns true if a new container of this project may need links, or cause others to. */
  #noteCreation(project: string): boolean {
    if (this.#listed.every((each) => each.project === project)) return false;
    this.#separated = new Promise((resolve) => {
      this.#onSeparated.push(resolve);
      setTimeout(resolve, separationTimeoutMs).unref();
    });
    return true;
  }

  #schedule(changed: ChangedContainers): void {
    if (this.#dueContainers === 'all') return;
    this.#dueContainers =
      changed === 'all' ? changed : [...(this.#dueContainers ?? []), ...changed];
    this.#wake();
  }

  async #update(signal: AbortSignal): Promise<void> {
    const { runDir } = this.#options;
    const path = dockerNamesPath(runDir);
    const due = this.#dueContainers;
    this.#dueContainers = undefined;
    const waiting = this.#onSeparated.splice(0);
    // Create the subdirectory, so that the driver can watch it. A watch on the run directory itself would wake the
    // driver each time that the agent rewrites agent.json.
    if (existsSync(agentPath(runDir))) ensureDirectory(dirname(path));
    this.#watch.renew();
    if (!existsSync(dnsProbePath(runDir))) {
      this.#unsubscribe();
      if (existsSync(path)) rmSync(path);
      this.#dueContainers = 'all';
      return;
    }
    // The names of other hosts may have changed.
    if (due === undefined) return this.#linker.update(this.#listed, signal);
    if (due === 'all') this.#listAfter(refreshIntervalMs);
    this.#events ??= this.#subscribe();
    const { file, isComplete } = await this.#containers.list(signal, due);
    replaceFile(path, dockerNamesFileText(file));
    this.#listed = file.details.containers ?? [];
    await this.#linker.update(this.#listed, signal);
    for (const resolve of waiting) void this.#linker.detached.then(resolve);
    clearTimeout(this.#incompleteTimer);
    if (!isComplete)
      this.#incompleteTimer = setTimeout(() => this.#schedule([]), reinspectDelayMs).unref();
    await sleep(this.#rateLimit.recordRun(performance.now()), undefined, { signal });
  }

  #subscribe(): ClientRequest {
    const events = subscribeToEvents(
      this.#options.engine,
      (changed) => this.#schedule(changed),
      (project) => this.#noteCreation(project),
    );
    return events.on('close', () => {
      if (this.#events !== events) return;
      this.#events = undefined;
      this.#dueContainers = undefined;
      this.#listAfter(retryDelayMs);
    });
  }

  #unsubscribe(): void {
    clearTimeout(this.#timer);
    clearTimeout(this.#incompleteTimer);
    this.#events?.destroy();
    this.#events = undefined;
  }

  #listAfter(delayMs: number): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#schedule('all'), delayMs).unref();
  }

  #fail({ message }: Error): void {
    if (message !== this.#lastFailure)
      this.#options.log.warn(
        {},
        `cannot update the names of containers, and will retry: ${message}`,
      );
    this.#lastFailure = message;
    this.#listAfter(retryDelayMs);
  }
}
