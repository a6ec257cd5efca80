/**
 * Lists the subnets of the driver's networks for the agent, which manages their bridges. Docker requests a subnet
 * before it creates the bridge, and not again after a reboot, so the list is on disk by then and stays there.
 */

import { dockerSubnetsPath, readDockerSubnets } from '../../containers/networks/bridges.ts';
import type { Log } from '../../member/index.ts';
import { mkdirDurably, writeDurably } from '../../support/disk.ts';

/** The writer of the list. A failed write is logged, and the next call of `replace` repeats it. */
export class SubnetList {
  readonly #stateDir: string;
  readonly #log: Pick<Log, 'warn'>;
  /** The subnets that Docker has requested since the last poll. A poll misses a network that is being created. */
  #requested: string[] = [];

  constructor(stateDir: string, log: Pick<Log, 'warn'>) {
    this.#stateDir = stateDir;
    this.#log = log;
  }

  /** Adds the subnet of a network that Docker is about to create. */
  add(subnet: string): void {
    this.#requested.push(subnet);
    this.#write([...readDockerSubnets(this.#stateDir), subnet]);
  }

  /** Replaces the list with the result of a poll. This adds the networks of earlier releases, and drops removed ones. */
  replace(subnets: readonly string[]): void {
    this.#write([...subnets, ...this.#requested]);
    this.#requested = [];
  }

  #write(subnets: readonly string[]): void {
    const lines = [...new Set(subnets)].sort();
    if (lines.join() === readDockerSubnets(this.#stateDir).join()) return;
    const path = dockerSubnetsPath(this.#stateDir);
    try {
      mkdirDurably(this.#stateDir, 0o700);
      writeDurably(path, lines.map((line) => `${line}\n`).join(''), 0o600);
    } catch (error) {
      this.#log.warn(
        { error: (error as Error).message },
        `cannot write ${path}, so new Docker networks do not reach other hosts`,
      );
    }
  }
}
