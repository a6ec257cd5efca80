/** The address ranges that this host already uses, and the choice of a pool outside them. */

import { ok, type Result, refuse } from '@hedgerow/core';
import {
  bitsOf,
  enclosingPrefix,
  formatPrefix,
  overlaps,
  type Prefix,
  parseAddress,
  prefixOf,
} from '@hedgerow/core/address';
import { parseJsonRows } from '../../support/runIp.ts';
import type { Host } from './host.ts';

/** A range that something other than Hedgerow uses. */
export interface UsedRange {
  readonly prefix: Prefix;
  /** What uses the range, for messages, such as `the Docker network web`. */
  readonly user: string;
  /** The subcommand of `hedgerow import` that migrates this range to Hedgerow. */
  readonly importer?: string | undefined;
  /**
   * True for a route through a router, such as one for all of 10.0.0.0/8. A pool that the user chose may lie inside it.
   */
  readonly isRemote?: boolean;
  /** The device of a route. */
  readonly device?: string;
}

/** Every CIDR in plain text, such as `10.1.0.5-10.1.0.9/24`. Host bits are ignored, as other allocators ignore them. */
export function parseRanges(text: string, user: string, importer?: string): readonly UsedRange[] {
  return [...text.matchAll(/([0-9a-f.:]+)\/(\d+)/gi)].flatMap(([, first = '', length]) => {
    const address = parseAddress(first);
    if (!address.ok || Number(length) > bitsOf(address.value.family)) return [];
    return { prefix: enclosingPrefix(address.value, Number(length)), user, importer };
  });
}

/**
 * Lists the ranges that this host already uses: its addresses, the routes of all tables, its name servers, flannel's
 * network and running containers.
 */
export async function hostRanges(host: Host): Promise<Result<readonly UsedRange[]>> {
  const listed = await host.exec('ip', '-json', 'route', 'show', 'table', 'all');
  if (!listed.ok) return listed;
  const routes = parseJsonRows<{ dst: string; dev?: string; gateway?: string }>(listed.value)
    .flatMap(({ dst, dev = 'no device', gateway }) =>
      parseRanges(asCidr(dst), `a route on ${dev}`).map((range) => ({
        ...range,
        device: dev,
        isRemote: gateway !== undefined,
      })),
    )
    // Ignore very wide routes, because VPN clients split the default route into halves.
    .filter(({ prefix }) => prefix.length >= 8);
  const servers = host.read('/etc/resolv.conf').match(/(?<=^nameserver\s+)\S+/gm) ?? [];
  const addresses = await host.containerAddresses();
  return ok([
    ...parseRanges(host.read('/run/flannel/subnet.env'), 'flannel', 'host-local'),
    ...routes,
    ...parseRanges(servers.map(asCidr).join(), 'a name server'),
    ...addresses.map((address) => ({
      prefix: enclosingPrefix(address, bitsOf(address.family)),
      user: 'a running container',
    })),
  ]);
}

function asCidr(text: string): string {
  return text.includes('/') ? text : `${text}/${text.includes(':') ? 128 : 32}`;
}

/**
 * The prefixes that `up` tries for its default pool. The later ones serve hosts that route all of 10.0.0.0/8. Docker's
 * own pools begin at 172.17.0.0.
 */
export const defaultPoolCandidates: readonly string[] = [
  ...Array.from({ length: 10 }, (_, at) => `10.${244 + at}.0.0/16`),
  ...['172.16.0.0/16', '172.30.0.0/16', '100.96.0.0/16', '198.18.0.0/16'],
];

/** Chooses the default pool: the first of `defaultPoolCandidates` that overlaps none of the ranges. Code: `usage`. */
export function chooseFreePool(used: readonly UsedRange[]): Result<string> {
  const freePrefix = defaultPoolCandidates.find(
    (cidr) => !used.some(({ prefix }) => overlaps(prefix, prefixOf(cidr))),
  );
  if (freePrefix !== undefined) return ok(freePrefix);
  return refuse(
    'usage',
    'Every default pool overlaps a network of this host. Choose one with --pool default=CIDR.',
  );
}

/**
 * Refuses a pool that conflicts with an address range that this host already uses. `outcome` is the last sentence of
 * the error message. Code: `in-use`.
 */
export function checkNoOverlap(
  pools: readonly { readonly name: string; readonly prefix: string; readonly routes?: string }[],
  used: readonly UsedRange[],
  outcome: string,
): Result<void> {
  for (const pool of pools) {
    // A pool with `routes=none` is meant to lie in a network of the host, so only other allocators conflict with it.
    const relevant = used.filter(
      ({ importer, isRemote }) => importer || (pool.routes !== 'none' && !isRemote),
    );
    const clash = relevant.find(({ prefix }) => overlaps(prefix, prefixOf(pool.prefix)));
    if (clash === undefined) continue;
    const advice = clash.importer
      ? `Both would allocate the same addresses. Take it over with "hedgerow import ${clash.importer}" (docs/how-to/migrate.md)`
      : 'Free that range';
    return refuse(
      'in-use',
      `Pool ${pool.name} (${pool.prefix}) overlaps ${formatPrefix(clash.prefix)} of ${clash.user}. ${advice}, or create the cluster with another --pool. ${outcome}`,
    );
  }
  return ok(undefined);
}
