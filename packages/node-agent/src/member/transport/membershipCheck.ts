// Restricts protocols to members. A peer that is not known as a member may still send `hello`: two new members can
// connect before either has learned of the other's admission, and `hello` carries the proof.

import { setTimeout as sleep } from 'node:timers/promises';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { GossipSubComponents } from '@libp2p/gossipsub';
import type { Libp2pEvents, Topology, TypedEventTarget } from '@libp2p/interface';
import { timeoutFactor } from './adaptiveTimeout.ts';
import { roundTripsTimeoutMs } from './protocols.ts';

/** How long a peer may take to prove that it is a member. */
const membershipProofTimeoutMs = roundTripsTimeoutMs(2);
/** How long a non-member may stay connected: longer than a join request or a `hello` takes. */
export const nonMemberTimeoutMs = 10_000;
const pollIntervalMs = 50;

type Registrar = GossipSubComponents['registrar'];

/** The components of libp2p that `membersOnlyRegistrar` uses. */
export interface Libp2pComponents {
  readonly registrar: Registrar;
  readonly events: TypedEventTarget<Libp2pEvents>;
}

/** Tells whether a peer is a member, and can wait for it to prove that. */
export class MembershipCheck {
  /** True if the peer is known to be a member. */
  readonly admits: (peer: MemberId) => boolean;
  /** True for a guest: a non-member that may stay connected, but only to exchange a checkpoint. */
  readonly isGuest: (peer: MemberId) => boolean;

  constructor(
    admits: MembershipCheck['admits'],
    isGuest: MembershipCheck['isGuest'] = () => false,
  ) {
    this.admits = admits;
    this.isGuest = isGuest;
  }

  /** Resolves to true as soon as the peer is known as a member, or to false after the adaptive timeout `timeoutMs`. */
  async waitForMember(
    peer: MemberId,
    timeoutMs: number = membershipProofTimeoutMs,
  ): Promise<boolean> {
    const startedAtMs = performance.now();
    while (!this.admits(peer)) {
      if (performance.now() - startedAtMs > timeoutMs * timeoutFactor()) return false;
      await sleep(pollIntervalMs, undefined, { ref: false });
    }
    return true;
  }
}

/**
 * Wraps libp2p's registrar so that a service sees only members. Streams and connections of other peers wait for proof
 * of membership, and are dropped without it. All members speak the same protocols, so the service learns of each as
 * soon as it connects. That saves libp2p's identify exchange, which costs two streams and a signature.
 */
export function membersOnlyRegistrar(
  { registrar, events }: Libp2pComponents,
  membership: MembershipCheck,
): Registrar {
  const topologies = new Set<Topology>();
  events.addEventListener('connection:open', async ({ detail: connection }) => {
    if (!(await membership.waitForMember(connection.remotePeer.toString(), nonMemberTimeoutMs)))
      return;
    for (const each of topologies) each.onConnect?.(connection.remotePeer, connection);
  });
  events.addEventListener('peer:disconnect', ({ detail: peer }) => {
    for (const each of topologies) each.onDisconnect?.(peer);
  });
  const restrictedMethods: Pick<Registrar, 'handle' | 'register' | 'unregister'> = {
    handle: (protocol, handler, options) =>
      registrar.handle(
        protocol,
        async (stream, connection) => {
          if (await membership.waitForMember(connection.remotePeer.toString())) {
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
    // Only one service uses this registrar, so unregistering can clear everything.
    unregister: () => topologies.clear(),
  };
  return Object.assign(Object.create(registrar), restrictedMethods);
}
