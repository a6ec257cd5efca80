// A user who types commands and starts containers during a fault. Hedgerow may refuse them then, but not after it has recovered.

import { setTimeout as sleep } from 'node:timers/promises';
import { awaitAll } from '../cluster.ts';
import { containersOn, runCommand } from './containers.ts';
import type { Activity, Runtime } from './schedule.ts';
import {
  commandProblems,
  retryDelayMs,
  type Server,
  type Site,
  tryCommand,
  untilNoProblems,
} from './site.ts';

/** A container without a restart policy, which lives until the checks after its fault have passed. */
interface Job {
  readonly server: Server;
  readonly runtime: Runtime;
  readonly name: string;
}

export class User {
  readonly #site: Site;
  readonly #jobs: Job[] = [];
  readonly #pending: Promise<unknown>[] = [];

  constructor(site: Site) {
    this.#site = site;
  }

  /** Starts an activity in the background, because its commands may wait for the end of the fault. */
  begin({ host, delayMs, runtime, command }: Activity): void {
    const site = this.#site;
    const server = site.servers[host] as Server;
    const name = `${server.name}-${runtime}-job`;
    this.#jobs.push({ server, runtime, name });
    for (const line of [command, runCommand(runtime, name, 'no')]) {
      const pendingCommand = sleep(delayMs).then(() => tryCommand(site, server, line));
      this.#pending.push(pendingCommand.catch((error) => site.failure.abort(error)));
    }
  }

  /** Waits for the commands, and starts each job again that was refused, or ended with its runtime. */
  async finish(): Promise<void> {
    await awaitAll(this.#site, this.#pending);
    for (const job of this.#jobs) {
      await untilNoProblems(this.#site, () => this.#ensureRunning(job), retryDelayMs);
      job.server.wanted.add(job.name);
    }
  }

  async removeJobs(): Promise<void> {
    for (const { server, runtime, name } of this.#jobs) {
      server.wanted.delete(name);
      server.keptAddresses.delete(name);
      await server.sh(`${runtime} rm -f ${name}`);
    }
  }

  async #ensureRunning({ server, runtime, name }: Job): Promise<readonly string[]> {
    if (containersOn(server).some((each) => each.name === name)) return [];
    const restartScript = `${runtime} rm -f ${name}; ${runCommand(runtime, name, 'no')}`;
    return await commandProblems(this.#site, server, restartScript);
  }
}
