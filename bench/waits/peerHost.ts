// A host with one peer of the built library, which watches the ranges of all peers.

import { must, openRanges, type Ranges, type RangesOptions } from '@hedgerow/node-agent';
import { serve } from '../../tests/support/remote.ts';
import { type HostFunctions, reportChange, watchFunctions } from './subject.ts';

let options: RangesOptions;
let peer: Ranges;
let requested = '';

async function follow(): Promise<void> {
  for await (const _ of must(peer.watch())) reportChange();
}

async function open(more: Partial<RangesOptions>): Promise<void> {
  peer = must(await openRanges({ ...options, ...more }));
  void follow();
}

const hostFunctions: HostFunctions = {
  ...watchFunctions,
  close: () => peer.close(),
  reopen: (value) => open({ value }),
  async request() {
    requested = must(await peer.requestRange())[0]?.cidr ?? '';
  },
  returnRange: async () => must(await peer.returnRange(requested)),
  leave: async () => must(await peer.leave()),
};

const functions = {
  ...hostFunctions,
  /** Founds a cluster, or joins the one of the invitation. */
  open(own: RangesOptions, invitation?: string) {
    options = own;
    return open(invitation ? { join: invitation } : { create: true });
  },
  invite: async () => must(await peer.invite()),
};

export type PeerHost = typeof functions;

serve(functions);
