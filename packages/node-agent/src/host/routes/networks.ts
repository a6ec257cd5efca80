/** The networks that this host is on, and the routes that others gave it, as iproute2 tells them. */
import {
  type Address,
  bitsOf,
  enclosingPrefix,
  formatAddress,
  type Prefix,
  parseAddress,
  parsePrefix,
} from '@hedgerow/core/address';
import { validAddresses } from '../../support/addresses.ts';
import { routeProtocol } from './kernel.ts';
import { type RunIp, readIp, rowsOf } from './runIp.ts';

/** An interface's address with the network around it. */
export interface HostNetwork {
  readonly device: string;
  readonly isBridge: boolean;
  readonly address: Address;
  readonly prefix: Prefix;
}

/** A route that an administrator, DHCP or a routing daemon wrote. */
export interface HostRoute {
  readonly prefix: Prefix;
  /** `via 192.0.2.254 dev eth0` */
  readonly way: string;
  /** Written by BIRD or FRR. */
  readonly isLearned?: boolean;
}

/** Of interfaces that are up, with a cable or without: a cable that is pulled for a moment changes nothing. */
export async function hostNetworks(run: RunIp = readIp): Promise<readonly HostNetwork[]> {
  return (await hostPlaces(run)).filter(({ prefix }) => prefix.length < bitsOf(prefix.family));
}

/** The same with addresses that have no network around them: keepalived and the like bring those. */
export async function hostPlaces(run: RunIp = readIp): Promise<readonly HostNetwork[]> {
  // `-details` would show the kind of each link, but Ubuntu's `ip` then crashes or prints invalid JSON for VXLAN devices.
  const addresses = await ask(run, ['-json', 'address', 'show', 'up']);
  const bridges = rowsOf<LinkRow>(await ask(run, ['-json', 'link', 'show', 'type', 'bridge']));
  return parsePlaces(addresses, bridges);
}

/** True when a host with these networks is on the same as with those. */
export function areSame(these: readonly HostNetwork[], those: readonly HostNetwork[]): boolean {
  const textOf = (networks: readonly HostNetwork[]): string =>
    networks
      .map(({ device, address, prefix }) => `${device} ${formatAddress(address)}/${prefix.length}`)
      .sort()
      .join();
  return textOf(these) === textOf(those);
}

/** Without default routes, those of networks and single addresses, and ours. */
export async function hostRoutes(run: RunIp = readIp): Promise<readonly HostRoute[]> {
  return (await allRoutes(run)).flatMap(parseHostRoutes);
}

/** As `ip` tells them, of both families. */
async function allRoutes(run: RunIp): Promise<readonly string[]> {
  const four = await ask(run, ['-4', '-json', 'route', 'show']);
  // A kernel without IPv6 has no such routes.
  return [four, await ask(run, ['-6', '-json', 'route', 'show']).catch(() => '')];
}

/** Next hops of this host's default routes. Those of others may be containers. */
export async function hostRouters(run: RunIp = readIp): Promise<readonly Address[]> {
  return (await allRoutes(run)).flatMap(parseRouters);
}

async function ask(run: RunIp, args: readonly string[]): Promise<string> {
  const { status, stdout, stderr } = await run(args, '');
  if (status !== 0) throw new Error(`ip ${args.join(' ')}: ${stderr.trim()}`);
  return stdout;
}

interface LinkRow {
  readonly ifname?: unknown;
  readonly addr_info?: readonly { readonly local?: unknown; readonly prefixlen?: unknown }[];
}

/** Reads `ip -json address show`. Leaves out loopback and link-local networks. */
function parsePlaces(json: string, bridges: readonly LinkRow[]): readonly HostNetwork[] {
  return rowsOf<LinkRow>(json).flatMap(({ ifname, addr_info: infos = [] }) =>
    infos.flatMap(({ local, prefixlen }) => {
      const address = parseAddress(String(local));
      if (!address.ok || /^(127\.|::1$|fe[89ab]|169\.254\.)/i.test(String(local))) return [];
      const prefix = enclosingPrefix(address.value, Number(prefixlen));
      const isBridge = bridges.some((bridge) => bridge.ifname === ifname);
      return [{ device: String(ifname), isBridge, address: address.value, prefix }];
    }),
  );
}

interface RouteRow {
  readonly dst?: unknown;
  readonly gateway?: unknown;
  /** Of a route with several ways. */
  readonly nexthops?: readonly { readonly gateway?: unknown }[];
  readonly dev?: unknown;
  readonly protocol?: unknown;
}

function parseRouters(json: string): readonly Address[] {
  const defaults = rowsOf<RouteRow>(json).filter(({ dst }) => dst === 'default');
  return defaults.flatMap(({ gateway, nexthops = [] }) =>
    validAddresses([gateway, ...nexthops.map((hop) => hop.gateway)].map(String)),
  );
}

/** Reads `ip -json route show`. */
function parseHostRoutes(json: string): readonly HostRoute[] {
  return rowsOf<RouteRow>(json).flatMap(({ dst, gateway, dev, protocol }) => {
    const isOthers = protocol !== 'kernel' && String(protocol) !== String(routeProtocol);
    if (!isOthers || typeof dst !== 'string' || !dst.includes('/')) return [];
    const prefix = parsePrefix(dst);
    if (!prefix.ok || prefix.value.length === 0) return [];
    const via = gateway === undefined ? '' : `via ${gateway} `;
    const isLearned = /^(bird|12|bgp|186)$/.test(String(protocol));
    return [{ prefix: prefix.value, way: `${via}dev ${dev}`, isLearned }];
  });
}
