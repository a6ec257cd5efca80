// What the benchmark needs from a host of either allocator. Each host is a process, which loads this file too.

import { EventEmitter, once } from 'node:events';

/** The functions that the process of a host serves, beside one that gives it its first range. */
export type HostFunctions = {
  close(): Promise<void>;
  /** Opens again after `close`, reads all ranges, and publishes the value if there is one. */
  reopen(value?: string): Promise<void>;
  request(): Promise<void>;
  /** Returns the range of the last `request`. */
  returnRange(): Promise<void>;
  leave(): Promise<void>;
  /** The number of changes that the host's watch has reported. */
  countChanges(): number;
  untilChanges(count: number): Promise<void>;
};

const events = new EventEmitter();
let changeCount = 0;

export function reportChange(): void {
  changeCount++;
  events.emit('change');
}

export const watchFunctions: Pick<HostFunctions, 'countChanges' | 'untilChanges'> = {
  countChanges: () => changeCount,
  async untilChanges(count) {
    while (changeCount < count) await once(events, 'change');
  },
};
