// A lasting peer or an ephemeral worker of the built library. It repeats no call, so a refusal ends the benchmark.

import { must, openRanges, type Ranges, type RangesOptions } from '@hedgerow/node-agent';
import { serve } from '../../tests/support/remote.ts';
import { cpuMs } from './subject.ts';

let peer: Ranges;

const functions = {
  async open(options: RangesOptions) {
    const startMs = performance.now();
    peer = must(await openRanges(options));
    const cidr = must(peer.own())[0]?.cidr;
    return { id: peer.id, cidr, cpuMs: cpuMs(), waitMs: performance.now() - startMs };
  },
  invite: async () => must(await peer.invite()),
  remove: async (id: string) => must(await peer.remove(id, { now: true })),
  generation: () => peer.agent.status().checkpoint?.generation ?? 0,
  cpuMs,
};

export type WorkerHost = typeof functions;

serve(functions);
