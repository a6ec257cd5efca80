// What the benchmark needs from a host of either allocator. Each host is a process, which loads this file too.

import { EventEmitter, once } from 'node:events';

/** The number of /24s in the pool. */
export const rangeCount = 256;

/** The functions that the process of a host serves. */
export type HostFunctions = {
  /** Gets `count` more ranges, one after the other. */
  request(count: number): Promise<void>;
  /** Resolves once the host's watch has reported `count` ranges. */
  untilWatched(count: number): Promise<void>;
  cpuMs(): number;
};

/** The ranges that a host's watch has reported. */
export class WatchedRanges {
  readonly #ranges = new Set<string>();
  readonly #events = new EventEmitter();

  add(range: string): void {
    this.#ranges.add(range);
    this.#events.emit('added');
  }

  /** Waits without polling, which would cost the CPU time that is measured. */
  async until(count: number): Promise<void> {
    while (this.#ranges.size < count) await once(this.#events, 'added');
  }
}

/** The CPU time of all threads of this process, more precisely than /proc has it. */
export function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}
