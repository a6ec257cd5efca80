// One attempt to reach a peer at any of its addresses, never at one that leads back here.

import { networkInterfaces } from 'node:os';
import { ok, type Refusal, type Result } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/crypto';
import type { PeerId } from '@libp2p/interface';
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr';
import type { Libp2p } from 'libp2p';
import { writtenMember } from './agentAddress.ts';
import { explainDial, SameAddressError } from './failures.ts';
import type { DialFault } from './types.ts';

/** Who dials. */
interface Dialler {
  readonly self: MemberId;
  /** Multiaddrs on which it listens itself. */
  readonly listen: readonly string[];
}

/** Dials them in their order until one answers. */
export async function dialPlaces(
  node: Pick<Libp2p, 'dial'>,
  places: readonly Multiaddr[],
  { self, listen }: Dialler,
  own: ReadonlySet<string> = ownAddresses(),
): Promise<Result<PeerId, Refusal<DialFault>>> {
  const others = places.filter((place) => !isOwnPlace(place, listen, own));
  const tried = others.length > 0 ? others : places;
  try {
    if (others.length === 0) {
      const isMember = places.some((place) => writtenMember(place) !== undefined);
      throw isMember ? new SameAddressError() : new Error('dial self');
    }
    const { remotePeer } = await node.dial([...others]);
    return ok(remotePeer);
  } catch (error) {
    return { ok: false, error: explainDial(error, tried.map(String), self) };
  }
}

/** While the keys change some members have only the one before: a second attempt is made with that one. */
export async function dialWithEachKey(
  node: Pick<Libp2p, 'dial'>,
  places: readonly string[],
  dialler: Dialler,
  keys: number,
): ReturnType<typeof dialPlaces> {
  const addresses = places.map((place) => multiaddr(place));
  let dialled = await dialPlaces(node, addresses, dialler);
  for (let tried = 1; tried < keys; tried += 1) {
    if (dialled.ok || dialled.error.code !== 'wrong-key') break;
    dialled = await dialPlaces(node, addresses, dialler);
  }
  return dialled;
}

/** IP addresses at the other ends of connections. */
export function remoteAddresses(
  connections: ReturnType<Libp2p['getConnections']>,
): ReadonlyMap<MemberId, readonly string[]> {
  const found = new Map<MemberId, readonly string[]>();
  for (const { remotePeer, remoteAddr } of connections) {
    const member = remotePeer.toString();
    found.set(member, [...(found.get(member) ?? []), hostOf(remoteAddr)]);
  }
  return found;
}

/** The IP address in the address of a connection, of IPv4 as such. */
export function hostOf(address: Multiaddr): string {
  return (address.toString().split('/')[2] ?? '').replace(/^::ffff:(?=\d+\.)/, '');
}

const loopback = /^(127\.|::1$)/;
const unspecified = /^(0\.0\.0\.0|::)$/;

/** Addresses of this host right now, loopback included. */
export function ownAddresses(): ReadonlySet<string> {
  const all = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? []);
  return new Set(all.map(({ address }) => address.replace(/%.*$/, '')));
}

/**
 * Addresses that lead back to this node. Members with the same address on some interface tell it too, and a dial there would meet this
 * agent in place of the member. True when an agent that listens there would answer itself at `address`.
 */
export function isOwnPlace(
  address: Multiaddr,
  listen: readonly string[],
  own: ReadonlySet<string>,
): boolean {
  const [, family, host = '', , port] = address.toString().split('/');
  if (family !== 'ip4' && family !== 'ip6') return false;
  return listen.some((each) => {
    const [, , listened = '', , listenedPort] = each.split('/');
    if (port !== listenedPort) return false;
    if (!unspecified.test(listened)) return host === listened;
    return host.includes(':') === listened.includes(':') && (own.has(host) || loopback.test(host));
  });
}
