// A program that embeds one replica of the built library, and times the stalls of its own event loop.

import type { Ipam, IpamOptions } from '@hedgerow/node-agent';
import { serve } from '../../tests/support/remote.ts';
import { until } from '../../tests/support/until.ts';
import { newName, newValue, timeCalls } from './subject.ts';

let library: typeof import('@hedgerow/node-agent');
let ipam: Ipam;
let longestStallMs = 0;
let lastTickMs = performance.now();

/** A stall is the gap between two ticks of a 10 ms timer. */
function tick(): void {
  const nowMs = performance.now();
  longestStallMs = Math.max(longestStallMs, nowMs - lastTickMs);
  lastTickMs = nowMs;
}

const functions = {
  async load() {
    library = await import('@hedgerow/node-agent');
  },
  async open(options: IpamOptions) {
    ipam = library.must(await library.openIpam(options));
  },
  invite: async () => library.must(await ipam.invite()),
  allocate: (count: number, callers: number) =>
    timeCalls(count, callers, async () =>
      library.must(await ipam.allocate(newName(), { value: newValue() })),
    ),
  allocateEventually() {
    const [name, options] = [newName(), { value: newValue() }];
    return until('Hedgerow allocates', async () =>
      library.must(await ipam.allocate(name, options)),
    );
  },
  isLeader: () => ipam.agent.status().sharedNames?.leader === ipam.id,
  count: async () => library.must(await ipam.list()).allocations.length,
  /** Returns the longest stall since the last call. */
  takeStallMs(): number {
    tick();
    const stallMs = longestStallMs;
    longestStallMs = 0;
    return stallMs;
  },
};

export type Host = typeof functions;

setInterval(tick, 10);
serve(functions);
