// A host that gets its ranges from one peer of the built library, and watches those of all peers.

import {
  type IpamResult,
  must,
  openRanges,
  type Ranges,
  type RangesOptions,
} from '@hedgerow/node-agent';
import { serve } from '../../tests/support/remote.ts';
import { cpuMs, WatchedRanges } from './subject.ts';

let peer: Ranges;
let watched: WatchedRanges;

/** Repeats a call whose wait or handshake timed out, as it can on a busy machine. */
async function patiently<T>(call: () => Promise<IpamResult<T>>): Promise<T> {
  const result = await call();
  const hasTimedOut =
    !result.ok && (result.error.code === 'not-ready' || result.error.cause === 'no-answer');
  return hasTimedOut ? patiently(call) : must(result);
}

async function follow(): Promise<void> {
  for await (const { range } of must(peer.watch())) watched.add(range.cidr);
}

const functions = {
  async open(options: RangesOptions) {
    peer = await patiently(() => openRanges(options));
    watched = new WatchedRanges();
    void follow();
  },
  invite: async () => must(await peer.invite()),
  async request(count: number) {
    for (let done = 0; done < count; done++) await patiently(() => peer.requestRange());
  },
  untilWatched: (count: number) => watched.until(count),
  close: () => peer.close(),
  cpuMs,
};

export type PeerHost = typeof functions;

serve(functions);
