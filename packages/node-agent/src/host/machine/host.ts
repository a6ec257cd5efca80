/** The addresses of this machine, and which of them others are told. */

import { type NetworkInterfaceInfo, networkInterfaces } from 'node:os';
import { must } from '@hedgerow/core';
import { type Address, contains, formatAddress, parseAddress } from '@hedgerow/core/address';
import { type BookPool, blockOf, bookPool, gatewayOf } from '@hedgerow/core/book';
import type { Pool } from '@hedgerow/core/pool';
import { type Interfaces, readInterfaces } from './interfaces.ts';

/** Most addresses that a node tells: each is one more that others try when it is gone. */
export const maxTold = 16;

/**
 * The addresses that other hosts could reach, the best first: those of the interface with the default route, then
 * the others as the kernel lists them; IPv6 addresses that pass last. None of loopback, none that are
 * link-local, none of container interfaces. Addresses inside `pools` are pods' or their gateways', unless the pool is the
 * network of the hosts themselves.
 */
export function hostAddresses(
  pools: readonly Pool[] = [],
  interfaces: Interfaces = readInterfaces(),
  found: NodeJS.Dict<readonly NetworkInterfaceInfo[]> = networkInterfaces(),
): readonly string[] {
  const books = pools.map(bookPool);
  const usable = Object.entries(found).flatMap(([name, addresses = []]) => {
    const isUplink = interfaces.isUplink(name);
    const outside = addresses.filter(({ address, internal }) => !internal && !isLinkLocal(address));
    if (outside.length === 0 || (!isUplink && interfaces.isContainers(name))) return [];
    return outside.map(({ address }) => {
      const parsed = must(parseAddress(address.replace(/%.*$/, '')));
      const text = formatAddress(parsed);
      const pool = books.find(({ prefix }) => contains(prefix, parsed));
      const hasOthers =
        outside.filter((each) => each.address.includes(':') === text.includes(':')).length > 1;
      const leadsOut = isUplink || interfaces.hasHardware(name);
      const isDoubtful =
        pool !== undefined && (!leadsOut || (hasOthers && isGateway(pool, parsed)));
      const rank = (interfaces.isPassing(text) ? 2 : 0) + (isUplink ? 0 : 1);
      return { text, family: parsed.family, rank, isDoubtful };
    });
  });
  const sure = new Set(usable.filter(({ isDoubtful }) => !isDoubtful).map(({ family }) => family));
  const told = usable
    .filter((each) => !each.isDoubtful || !sure.has(each.family))
    .toSorted((a, b) => a.rank - b.rank);
  return [...new Set(told.map(({ text }) => text))].slice(0, maxTold);
}

/** What pods of every node, or of one block, have as their gateway: a bridge that leads out may have it too. */
function isGateway(pool: BookPool, address: Address): boolean {
  return gatewayOf(pool, blockOf(pool, address))?.value === address.value;
}

function isLinkLocal(address: string): boolean {
  return /^(fe[89ab]|169\.254\.)/i.test(address);
}

/**
 * Replaces an unspecified listening address by each of the host's; others stay. `listening` has what each became:
 * its port, where port 0 was asked for.
 */
export function dialable(
  listen: readonly string[],
  hosts: readonly string[],
  listening: readonly string[] = [],
): readonly string[] {
  const told = listen.flatMap((address) => {
    const match = /^\/(ip4|ip6)\/([^/]+)\/tcp\/(\d+)/.exec(address);
    if (match === null) return [address];
    const [, family, host = '', given = ''] = match;
    const port = given === '0' ? boundPort(listening, `/${family}/`) : given;
    if (host !== '0.0.0.0' && host !== '::') return [address.replace(/\/tcp\/\d+/, `/tcp/${port}`)];
    return hosts
      .filter((each) => each.includes(':') === (family === 'ip6'))
      .map((each) => `/${family}/${each}/tcp/${port}`);
  });
  return [...new Set(told)].slice(0, maxTold);
}

function boundPort(listening: readonly string[], family: string): string {
  const bound = listening.find((address) => address.startsWith(family));
  return /\/tcp\/(\d+)/.exec(bound ?? '')?.[1] ?? '0';
}
