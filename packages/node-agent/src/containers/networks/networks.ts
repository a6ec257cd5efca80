/** Reads this host's networks, and the routes that Hedgerow did not write, through iproute2. */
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
import { routeProtocol } from '../../support/routeTable.ts';
import { parseJsonRows, type RunIp, readIp } from '../../support/runIp.ts';

/** An interface's address with the network around it. */
export interface HostNetwork {
  readonly device: string;
  readonly isBridge: boolean;
  /** Set by `withDriverBridges` on the bridge of a Docker network that uses Hedgerow's driver. */
  readonly usesDriver?: true;
  /** Set by `foreignNetworks` if the network lies inside a range of this host. */
  readonly isInOwnRange?: true;
  /** Set by `foreignNetworks` on a second bridge in a range: the name of the first. */
  readonly firstBridge?: string;
  readonly address: Address;
  readonly prefix: Prefix;
}

/** A route that an administrator, DHCP or a routing daemon wrote. */
export interface HostRoute {
  readonly prefix: Prefix;
  /** The next hop. Absent for an on-link, blackhole or multipath route. */
  readonly gateway?: string;
  readonly device?: string;
  /** True if the routing daemon BIRD or FRR wrote the route. */
  readonly isLearned?: boolean;
  readonly isBlackhole?: true;
}

/** False for a /32 or /128 address, such as one of keepalived. */
export function hasSubnet({ prefix }: HostNetwork): boolean {
  return prefix.length < bitsOf(prefix.family);
}

/** True for the address that `ptp` puts on the host's end of a container's interface. */
export function isPtpGateway(network: HostNetwork): boolean {
  return network.device.startsWith('veth') && !hasSubnet(network);
}

/** Lists the addresses of interfaces that are up, even without a carrier, so that a brief link failure changes nothing. */
export async function interfaceAddresses(run: RunIp = readIp): Promise<readonly HostNetwork[]> {
  // Avoid `-details`, which would show each link's kind: Ubuntu's `ip` then crashes or prints invalid JSON for VXLAN.
  const addresses = await queryIp(run, ['-json', 'address', 'show', 'up']);
  return parseInterfaceAddresses(addresses, await hostBridges(run));
}

/** Lists the names of all bridges. */
export async function hostBridges(run: RunIp = readIp): Promise<readonly string[]> {
  const rows = parseJsonRows<LinkRow>(
    await queryIp(run, ['-json', 'link', 'show', 'type', 'bridge']),
  );
  return rows.flatMap(({ ifname }) => (typeof ifname === 'string' ? ifname : []));
}

/** True if both lists have the same devices and addresses, in any order. */
export function areSameNetworks(
  these: readonly HostNetwork[],
  those: readonly HostNetwork[],
): boolean {
  const textOf = (networks: readonly HostNetwork[]): string =>
    networks
      .map(({ device, address, prefix }) => `${device} ${formatAddress(address)}/${prefix.length}`)
      .sort()
      .join();
  return textOf(these) === textOf(those);
}

/**
 * Lists the routes of the main routing table, except default, connected and single-address routes, and Hedgerow's own.
 */
export async function hostRoutes(run: RunIp = readIp): Promise<readonly HostRoute[]> {
  return (await allRoutes(run)).flatMap(parseHostRoutes);
}

/** True if Hedgerow has written a route of this host, in any table. */
export async function hasOwnRoutes(run: RunIp = readIp): Promise<boolean> {
  const args = ['-json', 'route', 'show', 'table', 'all', 'protocol', String(routeProtocol)];
  return parseJsonRows(await queryIp(run, args)).length > 0;
}

/** The JSON output of `ip route show` for each address family. */
async function allRoutes(run: RunIp): Promise<readonly string[]> {
  const ipv4Output = await queryIp(run, ['-4', '-json', 'route', 'show']);
  // Ignore a failure for IPv6, which the kernel may lack.
  return [ipv4Output, await queryIp(run, ['-6', '-json', 'route', 'show']).catch(() => '')];
}

/**
 * Lists the next hops of this host's default routes. Other routes are ignored, since their next hop may be a container.
 */
export async function hostRouters(run: RunIp = readIp): Promise<readonly Address[]> {
  return (await defaultHops(run)).map(({ address }) => address);
}

/** The next hop of a default route. */
export interface DefaultHop {
  readonly address: Address;
  readonly device: string;
}

/** Like `hostRouters`, with the device of each. The kernel lists the preferred route first. */
export async function defaultHops(run: RunIp = readIp): Promise<readonly DefaultHop[]> {
  return (await allRoutes(run)).flatMap(parseDefaultHops);
}

async function queryIp(run: RunIp, args: readonly string[]): Promise<string> {
  const { status, stdout, stderr } = await run(args, '');
  if (status !== 0) throw new Error(`ip ${args.join(' ')}: ${stderr.trim()}`);
  return stdout;
}

interface LinkRow {
  readonly ifname?: unknown;
  readonly addr_info?: readonly { readonly local?: unknown; readonly prefixlen?: unknown }[];
}

/** Reads `ip -json address show`. Leaves out loopback and link-local networks. */
function parseInterfaceAddresses(json: string, bridges: readonly string[]): readonly HostNetwork[] {
  return parseJsonRows<LinkRow>(json).flatMap(({ ifname, addr_info: infos = [] }) =>
    infos.flatMap(({ local, prefixlen }) => {
      const address = parseAddress(String(local));
      if (!address.ok || /^(127\.|::1$|fe[89ab]|169\.254\.)/i.test(String(local))) return [];
      const prefix = enclosingPrefix(address.value, Number(prefixlen));
      const isBridge = bridges.includes(String(ifname));
      return [{ device: String(ifname), isBridge, address: address.value, prefix }];
    }),
  );
}

interface RouteRow {
  readonly dst?: unknown;
  readonly gateway?: unknown;
  /** The next hops of a multipath route. */
  readonly nexthops?: readonly { readonly gateway?: unknown; readonly dev?: unknown }[];
  readonly dev?: unknown;
  readonly protocol?: unknown;
  readonly type?: unknown;
}

function parseDefaultHops(json: string): readonly DefaultHop[] {
  const defaults = parseJsonRows<RouteRow>(json).filter(({ dst }) => dst === 'default');
  return defaults
    .flatMap((row) => row.nexthops ?? [row])
    .flatMap(({ gateway, dev }) =>
      validAddresses([String(gateway)]).map((address) => ({ address, device: String(dev) })),
    );
}

/** Reads `ip -json route show`. */
function parseHostRoutes(json: string): readonly HostRoute[] {
  return parseJsonRows<RouteRow>(json).flatMap(({ dst, gateway, dev, protocol, type }) => {
    const isForeign = protocol !== 'kernel' && String(protocol) !== String(routeProtocol);
    if (!isForeign || typeof dst !== 'string' || !dst.includes('/')) return [];
    const prefix = parsePrefix(dst);
    if (!prefix.ok || prefix.value.length === 0) return [];
    const hop = {
      ...(typeof gateway === 'string' && { gateway }),
      ...(typeof dev === 'string' && { device: dev }),
      ...(type === 'blackhole' && { isBlackhole: true as const }),
    };
    const isLearnedByBgp = /^(bird|12|bgp|186)$/.test(String(protocol));
    return [{ prefix: prefix.value, ...hop, isLearned: isLearnedByBgp }];
  });
}
