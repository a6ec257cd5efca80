/**
 * Keeps a tunnel that runs over a VPN inside it. A VPN that is down has no routes, so the kernel would send the tunnel's packets
 * unencrypted along the default route. The agent therefore remembers the VPN, and drops packets that would bypass it.
 */
import {
  contains,
  formatAddress,
  formatPrefix,
  parsePrefix,
  prefixOf,
} from '@hedgerow/core/address';
import { interfaceAddresses } from '../../containers/networks/networks.ts';
import { familyOf, validAddresses } from '../../support/addresses.ts';
import { parseJsonRows, type RunIp } from '../../support/runIp.ts';
import { noRules, type RuleSection } from '../kernel/sections.ts';
import { tunnelPacketMatch } from './filter.ts';

/** An address of this host, with its interface and the network around it. */
export interface InterfaceAddress {
  readonly device: string;
  readonly address: string;
  readonly prefix: string;
}

/** The addresses of the interfaces that are up. */
export interface HostInterfaces {
  readonly vpn: readonly InterfaceAddress[];
  readonly plain: readonly InterfaceAddress[];
}

/**
 * Lists this host's addresses, divided into VPN and plain interfaces. WireGuard and TUN devices count as a VPN, and are
 * recognized by their lack of a link layer.
 */
export async function hostInterfaces(run: RunIp): Promise<HostInterfaces> {
  // Take the addresses and link types from one listing, so that a starting VPN never looks like a plain interface.
  const listing = await run(['-json', 'address', 'show', 'up'], '');
  const addresses = await interfaceAddresses(async (args, input) =>
    args.includes('address') ? listing : run(args, input),
  );
  const links = parseJsonRows<{ ifname?: string; link_type?: string }>(listing.stdout);
  const devices = new Set(
    links.filter((link) => link.link_type === 'none').map((link) => link.ifname),
  );
  const all = addresses.map(({ device, address, prefix }) => ({
    device,
    address: formatAddress(address),
    prefix: formatPrefix(prefix),
  }));
  return {
    vpn: all.filter(({ device }) => devices.has(device)),
    plain: all.filter(({ device }) => !devices.has(device)),
  };
}

/** True if the address is in the interface's network. */
export function isInInterfaceNetwork({ prefix }: InterfaceAddress, address: string): boolean {
  return validAddresses([address]).some((each) => contains(prefixOf(prefix), each));
}

/**
 * Returns a test for the addresses that this host reaches through a VPN, including one in `remembered` that is down. A
 * mesh VPN has no network on its interface, so its routes count too, except those that stand for a default route.
 */
export async function vpnDestinations(
  run: RunIp,
  { vpn, plain }: HostInterfaces,
  remembered: readonly InterfaceAddress[],
): Promise<(address: string) => boolean> {
  const networks = [...vpn, ...remembered].map(({ prefix }) => prefixOf(prefix));
  const hosts = new Set<string>();
  for (const device of new Set(vpn.map((each) => each.device))) {
    const { stdout } = await run(['-json', 'route', 'show', 'table', 'all', 'dev', device], '');
    for (const { dst = '' } of parseJsonRows<{ dst?: string }>(stdout)) {
      const prefix = parsePrefix(dst);
      if (!prefix.ok) hosts.add(dst);
      else if (prefix.value.length > 1) networks.push(prefix.value);
    }
  }
  const isRouted = (address: string): boolean =>
    hosts.has(address) ||
    networks.some((network) => validAddresses([address]).some((each) => contains(network, each)));
  return (address) =>
    isRouted(address) && !plain.some((each) => isInInterfaceNetwork(each, address));
}

/**
 * Selects the VPN interfaces that carry the tunnel, including remembered ones that are down. If a source address is
 * configured, that is the interface which has it. Otherwise it is each one whose network has a working endpoint of
 * another member.
 */
export function vpnInUse(
  { vpn, plain }: HostInterfaces,
  remembered: readonly InterfaceAddress[],
  source: string | undefined,
  endpoints: readonly string[],
): readonly InterfaceAddress[] {
  const isReplaced = (old: InterfaceAddress): boolean =>
    [...vpn, ...plain].some(({ address }) => address === old.address) ||
    vpn.some(({ prefix }) => prefix === old.prefix);
  const known = [...vpn, ...remembered.filter((old) => !isReplaced(old))];
  // A source address on a plain interface means no VPN, even if a point-to-point link has borrowed that address.
  if (plain.some(({ address }) => address === source)) return [];
  if (source !== undefined) return known.filter(({ address }) => address === source);
  return known
    .filter((each) => !plain.some(({ address }) => isInInterfaceNetwork(each, address)))
    .filter((each) => endpoints.some((endpoint) => isInInterfaceNetwork(each, endpoint)));
}

/**
 * Selects the announced addresses of a member that are inside the VPN's network. If there are none, as when the VPN
 * interface has a /32, it selects the address that shares the longest prefix with this host's VPN address.
 */
export function preferVpn(
  announced: readonly string[],
  vpn: readonly InterfaceAddress[],
): readonly string[] {
  const addressesInVpn = announced.filter((address) =>
    vpn.some((each) => isInInterfaceNetwork(each, address)),
  );
  if (addressesInVpn.length > 0) return addressesInVpn;
  const [ownAddress] = validAddresses(vpn.map(({ address }) => address));
  if (ownAddress === undefined) return announced;
  return validAddresses(announced)
    .toSorted((a, b) => Number((a.value ^ ownAddress.value) - (b.value ^ ownAddress.value)))
    .slice(0, 1)
    .map(formatAddress);
}

/**
 * Returns the nftables rules that drop tunnel packets which leave or arrive outside the VPN. Without a configured
 * `source`, they drop only packets to and from the VPN's networks.
 */
export function vpnOnlyTunnelRules(
  network: string,
  { port, source }: { readonly port: number; readonly source?: string | undefined },
  vpn: readonly InterfaceAddress[],
): RuleSection {
  if (vpn.length === 0) return noRules;
  const devices = [...new Set(vpn.map(({ device }) => JSON.stringify(device)))].join(', ');
  const dropRulesFor = (
    link: 'iifname' | 'oifname',
    peer: 'saddr' | 'daddr',
  ): readonly string[] => {
    const drop = `${tunnelPacketMatch(network, port)} ${link} != { ${devices} } drop`;
    if (source !== undefined) return [drop];
    return vpn.map(
      ({ prefix }) => `${familyOf(prefix) === 4 ? 'ip' : 'ip6'} ${peer} ${prefix} ${drop}`,
    );
  };
  const hooks = {
    postrouting: dropRulesFor('oifname', 'daddr'),
    input: dropRulesFor('iifname', 'saddr'),
  };
  return { hooks, chains: [] };
}
