// A program that embeds one replica of the built library, and times the stalls of its own event loop.

import { readFile, writeFile } from 'node:fs/promises';
import type { Ipam, IpamOptions } from '@hedgerow/node-agent';
import { serve } from '../../tests/support/remote.ts';
import { until } from '../../tests/support/until.ts';
import { newName, newValue, timeCalls } from './subject.ts';

/** The longest gap between two ticks of a 10 ms timer, as elapsed time and as CPU time of the main thread. */
export interface Stall {
  readonly elapsedMs: number;
  readonly cpuMs: number;
}

let library: typeof import('@hedgerow/node-agent');
let ipam: Ipam;
let longest: Stall = { elapsedMs: 0, cpuMs: 0 };
let lastTick = readClocks();

function readClocks(): Stall {
  const { user, system } = process.threadCpuUsage();
  return { elapsedMs: performance.now(), cpuMs: (user + system) / 1000 };
}

function tick(): void {
  const now = readClocks();
  longest = {
    elapsedMs: Math.max(longest.elapsedMs, now.elapsedMs - lastTick.elapsedMs),
    cpuMs: Math.max(longest.cpuMs, now.cpuMs - lastTick.cpuMs),
  };
  lastTick = now;
}

const functions = {
  async load(module = '@hedgerow/node-agent') {
    library = await import(module);
  },
  async open(options: IpamOptions) {
    ipam = library.must(await library.openIpam(options));
  },
  invite: async () => library.must(await ipam.invite()),
  allocate: (count: number, callers: number) =>
    timeCalls(count, callers, async () =>
      library.must(await ipam.allocate(newName(), { value: newValue() })),
    ),
  /** Release 0.3.0 has no values. */
  allocateEventually(kind?: 'without a value') {
    const [name, options] = [newName(), kind ? {} : { value: newValue() }];
    return until('Hedgerow allocates', async () =>
      library.must(await ipam.allocate(name, options)),
    );
  },
  isLeader: () => ipam.agent.status().sharedNames?.leader === ipam.id,
  count: async () => library.must(await ipam.list()).allocations.length,
  export: async (file: string, format: 'json' | 'csv') =>
    writeFile(file, library.must(await ipam.export({ format }))),
  import: async (file: string) => library.must(await ipam.import(await readFile(file))),
  /** Returns the longest stall since the last call. */
  takeStall(): Stall {
    tick();
    const stall = longest;
    longest = { elapsedMs: 0, cpuMs: 0 };
    return stall;
  },
};

export type Host = typeof functions;

setInterval(tick, 10);
serve(functions);
