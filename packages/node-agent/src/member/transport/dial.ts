// Makes one attempt to reach a peer at any of its addresses. It skips addresses that lead to this node itself.

import { networkInterfaces } from 'node:os';
import { ok, type Refusal, type Result } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { PeerId } from '@libp2p/interface';
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr';
import type { Libp2p } from 'libp2p';
import type { Reader } from '../wording/advice.ts';
import { withAdaptiveTimeout } from './adaptiveTimeout.ts';
import { memberIdOf } from './agentAddress.ts';
import { explainDialFailure, SameAddressError } from './failures.ts';
import { dialTimeoutMs } from './protocols.ts';
import type { DialFault } from './types.ts';

/** The node that dials. */
interface Dialler extends Reader {
  readonly self: MemberId;
  /** The multiaddrs on which the dialling node listens. */
  readonly listen: readonly string[];
}

/** Dials the addresses in order until one answers, skipping those that lead to this node. */
export async function dialAddresses(
  node: Pick<Libp2p, 'dial'>,
  addresses: readonly Multiaddr[],
  dialler: Dialler,
  localIps: ReadonlySet<string> = ownAddresses(),
): Promise<Result<PeerId, Refusal<DialFault>>> {
  const others = addresses.filter((address) => !isOwnAddress(address, dialler.listen, localIps));
  const candidates = others.length > 0 ? others : addresses;
  try {
    if (others.length === 0) {
      const isMember = addresses.some((address) => memberIdOf(address) !== undefined);
      throw isMember ? new SameAddressError() : new Error('dial self');
    }
    const { remotePeer } = await withAdaptiveTimeout(dialTimeoutMs, (signal) =>
      node.dial([...others], { signal }),
    );
    return ok(remotePeer);
  } catch (error) {
    return { ok: false, error: explainDialFailure(error, candidates.map(String), dialler) };
  }
}

/**
 * Dials again after `wrong-key`, once per accepted pre-shared key: during a rotation, some members have only the
 * previous key.
 */
export async function dialWithEachKey(
  node: Pick<Libp2p, 'dial'>,
  texts: readonly string[],
  dialler: Dialler,
  keyCount: number,
): ReturnType<typeof dialAddresses> {
  const addresses = texts.map((address) => multiaddr(address));
  let dialResult = await dialAddresses(node, addresses, dialler);
  for (let candidates = 1; candidates < keyCount; candidates += 1) {
    if (dialResult.ok || dialResult.error.code !== 'wrong-key') break;
    dialResult = await dialAddresses(node, addresses, dialler);
  }
  return dialResult;
}

/** Returns the remote IP addresses of the connections, by member. */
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

/** The IP address in a connection's multiaddr. An IPv4-mapped IPv6 address is returned as plain IPv4. */
export function hostOf(address: Multiaddr): string {
  return (address.toString().split('/')[2] ?? '').replace(/^::ffff:(?=\d+\.)/, '');
}

const loopbackPattern = /^(127\.|::1$)/;
const unspecifiedPattern = /^(0\.0\.0\.0|::)$/;

/** Addresses of this host right now, loopback included. */
export function ownAddresses(): ReadonlySet<string> {
  const all = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? []);
  return new Set(all.map(({ address }) => address.replace(/%.*$/, '')));
}

/**
 * True if dialling `address` would reach this agent itself, given its `listen` multiaddrs and the host's `localIps`
 * addresses. That happens when another member advertises an address that this host also has on some interface.
 */
export function isOwnAddress(
  address: Multiaddr,
  listen: readonly string[],
  localIps: ReadonlySet<string>,
): boolean {
  const [, family, host = '', , port] = address.toString().split('/');
  if (family !== 'ip4' && family !== 'ip6') return false;
  return listen.some((each) => {
    const [, , listenHost = '', , listenPort] = each.split('/');
    if (port !== listenPort) return false;
    if (!unspecifiedPattern.test(listenHost)) return host === listenHost;
    return (
      host.includes(':') === listenHost.includes(':') &&
      (localIps.has(host) || loopbackPattern.test(host))
    );
  });
}
