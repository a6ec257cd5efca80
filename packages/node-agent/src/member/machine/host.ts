/** Chooses the addresses of this host to announce to other members. */

import { type NetworkInterfaceInfo, networkInterfaces } from 'node:os';
import { must, ok, type Result, refuse } from '@hedgerow/core';
import { type Address, contains, formatAddress, parseAddress } from '@hedgerow/core/address';
import { type BookPool, blockOf, bookPool, gatewayOf } from '@hedgerow/core/internal/book';
import type { Pool } from '@hedgerow/core/internal/pool';
import { type Interfaces, readInterfaces } from './interfaces.ts';

/** The most addresses that a node announces. Other members try each of them while it is unreachable. */
export const maxAnnouncedAddresses = 16;

/** Refuses a process that may not list its host's addresses, which both the agent and libp2p do. Code: `interfaces`. */
export function checkCanListInterfaces(): Result<void> {
  try {
    networkInterfaces();
    return ok(undefined);
  } catch (error) {
    return refuse(
      'interfaces',
      `Cannot list the network interfaces (${(error as Error).message}). Let this process open netlink sockets: in a systemd unit, add AF_NETLINK to RestrictAddressFamilies.`,
    );
  }
}

const tunnelNamePattern = /^hedgerow[0-9a-f]{6}$/;

/**
 * The addresses at which other hosts could reach this one, best first: those of the interface with the default route,
 * then the others in the kernel's order, and short-lived IPv6 addresses last. Omits loopback and link-local addresses,
 * and those of container interfaces and of Hedgerow's tunnels. An address inside `pools` that looks like a pod's or a gateway's is used only if
 * its family has no other.
 */
export function hostAddresses(
  pools: readonly Pool[] = [],
  interfaces: Interfaces = readInterfaces(),
  byInterface: NodeJS.Dict<readonly NetworkInterfaceInfo[]> = networkInterfaces(),
): readonly string[] {
  const selectionPools = pools.map(bookPool);
  const candidates = Object.entries(byInterface).flatMap(([name, addresses = []]) => {
    const isUplink = interfaces.isUplink(name);
    const external = addresses.filter(
      ({ address, internal }) => !internal && !isLinkLocal(address),
    );
    if (tunnelNamePattern.test(name)) return [];
    if (external.length === 0 || (!isUplink && interfaces.isForContainers(name))) return [];
    return external.map(({ address }) => {
      const parsed = must(parseAddress(address.replace(/%.*$/, '')));
      const text = formatAddress(parsed);
      const pool = selectionPools.find(({ prefix }) => contains(prefix, parsed));
      const hasOthersInFamily =
        external.filter((each) => each.address.includes(':') === text.includes(':')).length > 1;
      const isExternalLink = isUplink || interfaces.hasHardware(name);
      const mayBeContainerAddress =
        pool !== undefined && (!isExternalLink || (hasOthersInFamily && isGateway(pool, parsed)));
      const rank = (interfaces.isTransient(text) ? 2 : 0) + (isUplink ? 0 : 1);
      return { text, family: parsed.family, rank, isDoubtful: mayBeContainerAddress };
    });
  });
  const certainFamilies = new Set(
    candidates.filter(({ isDoubtful }) => !isDoubtful).map(({ family }) => family),
  );
  const announced = candidates
    .filter((each) => !each.isDoubtful || !certainFamilies.has(each.family))
    .toSorted((a, b) => a.rank - b.rank);
  return [...new Set(announced.map(({ text }) => text))].slice(0, maxAnnouncedAddresses);
}

/** True for the gateway of the pool or of a block. A bridge that is also the uplink may have that address. */
function isGateway(pool: BookPool, address: Address): boolean {
  return gatewayOf(pool, blockOf(pool, address))?.value === address.value;
}

function isLinkLocal(address: string): boolean {
  return /^(fe[89ab]|169\.254\.)/i.test(address);
}

/**
 * Expands each wildcard listen address to the host's addresses, and keeps the others. Port 0 is replaced with the bound
 * port from `listening`.
 */
export function dialableAddresses(
  listen: readonly string[],
  hosts: readonly string[],
  listening: readonly string[] = [],
): readonly string[] {
  const announced = listen.flatMap((address) => {
    const match = /^\/(ip4|ip6)\/([^/]+)\/tcp\/(\d+)/.exec(address);
    if (match === null) return [address];
    const [, family, host = '', configuredPort = ''] = match;
    const port = configuredPort === '0' ? boundPort(listening, `/${family}/`) : configuredPort;
    if (host !== '0.0.0.0' && host !== '::') return [address.replace(/\/tcp\/\d+/, `/tcp/${port}`)];
    return hosts
      .filter((each) => each.includes(':') === (family === 'ip6'))
      .map((each) => `/${family}/${each}/tcp/${port}`);
  });
  return [...new Set(announced)].slice(0, maxAnnouncedAddresses);
}

function boundPort(listening: readonly string[], family: string): string {
  const bound = listening.find((address) => address.startsWith(family));
  return /\/tcp\/(\d+)/.exec(bound ?? '')?.[1] ?? '0';
}
