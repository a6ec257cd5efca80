// Who gets through to what only members may use. Somebody who is none, as far as this node knows, may greet: two newcomers can
// meet before either has heard that the other was let in, and the greeting shows that it was.

import { setTimeout as sleep } from 'node:timers/promises';
import type { MemberId } from '@hedgerow/core/crypto';
import type { GossipSubComponents } from '@libp2p/gossipsub';
import type { Libp2pEvents, Topology, TypedEventTarget } from '@libp2p/interface';
import { allowedMs } from './protocols.ts';

/** How long somebody may take to show that it is a member. */
const patienceMs = allowedMs(2);
/** How long somebody who is no member may stay: longer than it takes to ask for that, or to greet. */
export const strangerMs = 10_000;
const lookMs = 50;

type Registrar = GossipSubComponents['registrar'];

/** What libp2p gives to a service, as far as it is needed here. */
export interface Components {
  readonly registrar: Registrar;
  readonly events: TypedEventTarget<Libp2pEvents>;
}

/** See the head of this file. */
export class Gate {
  /** True for a member. */
  readonly admits: (peer: MemberId) => boolean;
  /** See `TransportOptions.isGuest`. */
  readonly isGuest: (peer: MemberId) => boolean;

  constructor(admits: Gate['admits'], isGuest: Gate['isGuest'] = () => false) {
    this.admits = admits;
    this.isGuest = isGuest;
  }

  /** True as soon as this is a member; false when it is none after some seconds. */
  async awaits(peer: MemberId, mostMs: number = patienceMs): Promise<boolean> {
    const deadlineMs = performance.now() + mostMs;
    while (!this.admits(peer)) {
      if (performance.now() > deadlineMs) return false;
      await sleep(lookMs, undefined, { ref: false });
    }
    return true;
  }
}

/**
 * What protocols are registered with, for members alone: streams and connections of others wait, and end. All members speak the same
 * protocols, so each is told of as soon as it is connected. libp2p would ask it first which it speaks, by two more streams and a signature.
 */
export function forMembers({ registrar, events }: Components, gate: Gate): Registrar {
  const topologies = new Set<Topology>();
  events.addEventListener('connection:open', async ({ detail: connection }) => {
    if (!(await gate.awaits(connection.remotePeer.toString(), strangerMs))) return;
    for (const each of topologies) each.onConnect?.(connection.remotePeer, connection);
  });
  events.addEventListener('peer:disconnect', ({ detail: peer }) => {
    for (const each of topologies) each.onDisconnect?.(peer);
  });
  const gated: Pick<Registrar, 'handle' | 'register' | 'unregister'> = {
    handle: (protocol, handler, options) =>
      registrar.handle(
        protocol,
        async (stream, connection) => {
          if (await gate.awaits(connection.remotePeer.toString())) {
            return handler(stream, connection);
          }
          stream.abort(new Error('the peer is not a member'));
        },
        options,
      ),
    register: async (protocol, topology) => {
      topologies.add(topology);
      return protocol;
    },
    // One service registers here, and unregisters when it stops.
    unregister: () => topologies.clear(),
  };
  return Object.assign(Object.create(registrar), gated);
}
