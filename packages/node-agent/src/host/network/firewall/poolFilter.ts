/**
 * Builds the nftables table that isolates the pools from other networks. No accept rule of Docker or a firewall manager
 * can override a drop in this separate table.
 */
import { familyOf } from '../../../support/addresses.ts';
import type { NftTable } from '../kernel/nftables.ts';
import { bridgeName } from '../routes/bridges.ts';
import { tunnelDevice } from '../tunnel/device.ts';

interface Isolation {
  /** The prefixes that other networks must not reach. */
  readonly closed: readonly string[];
  /** The prefixes of all pools. */
  readonly pools: readonly string[];
  /** The interfaces that lead to other machines. */
  readonly uplinks: readonly string[];
  readonly hasTunnel: boolean;
  /** The match for the tunnel's outer packets. */
  readonly outerPackets?: string | undefined;
}

const noRouteBack = 'fib saddr . iif oif missing';

const memberSources: NftTable['chains'][number] = {
  name: 'member_sources',
  rules: drops(['meta iifkind "bridge"', 'meta iifkind "veth"'], [noRouteBack]),
};

/** Returns the nftables table that isolates the pools. With nothing to protect it has no chains, so it is removed. */
export function poolFilter(network: string, isolation?: Isolation): NftTable {
  const device = tunnelDevice(network);
  const name = `${device}_pools`;
  if (isolation === undefined || isolation.closed.length === 0) return { name, chains: [] };
  const { closed, pools, uplinks, hasTunnel } = isolation;
  const to = addressIn('daddr', closed);
  const arrives = deviceIn('iifname', uplinks);
  // Allow replies, and connections with destination NAT, which published ports and Kubernetes Services use.
  const allowed = ['ct state established,related', 'ct status dnat', ...addressIn('saddr', pools)];
  const otherNetworks = {
    name: 'other_networks',
    hook: 'type filter hook forward priority 0',
    rules: [
      ...[...allowed, ...arrives].map((match) => `${match} accept`),
      ...drops(['meta iifkind "bridge"'], to),
    ],
  };
  if (!hasTunnel) return { name, chains: [otherNetworks] };
  return {
    name,
    chains: [otherNetworks, ...forgedSources(device, isolation), leaksChain(closed, uplinks)],
  };
}

/**
 * Drops packets with a forged source before connection tracking, so that they cannot join a connection. Established flows
 * must pass these chains too, so the first rules sort out the common packets.
 */
function forgedSources(device: string, isolation: Isolation): NftTable['chains'] {
  const { closed, uplinks } = isolation;
  const checks = [...deviceIn('iifname', uplinks), noRouteBack];
  const poolSources = {
    name: 'pool_sources',
    rules: checks.map((check) => `${check} counter drop`),
  };
  const rules = [
    ...forgedMembers(isolation),
    ...deviceIn('iifname', ['lo', device, bridgeName]).map((match) => `${match} accept`),
    ...addressIn('saddr', closed).map((match) => `${match} goto ${poolSources.name}`),
  ];
  return [
    memberSources,
    poolSources,
    { name: 'forged_sources', hook: 'type filter hook prerouting priority -300', rules },
  ];
}

/**
 * Returns the chain that drops pool traffic which would leave by an uplink. Blackhole routes outrank only the default
 * route, and not a wide route such as 10.0.0.0/8.
 */
export function leaksChain(
  closed: readonly string[],
  uplinks: readonly string[],
): NftTable['chains'][number] {
  return {
    name: 'leaks',
    hook: 'type filter hook postrouting priority 0',
    rules: drops(deviceIn('oifname', uplinks), addressIn('daddr', closed)),
  };
}

/** Keeps a container from sending to the tunnel with the address of a member's host. */
function forgedMembers({ outerPackets, uplinks }: Isolation): readonly string[] {
  if (outerPackets === undefined) return [];
  const fromInside = [outerPackets, ...uplinks.map((uplink) => `iifname != "${uplink}"`)].join(' ');
  return [`${fromInside} jump ${memberSources.name}`];
}

/** Returns one nftables address match for each family among the prefixes. */
export function addressIn(
  field: 'saddr' | 'daddr',
  prefixes: readonly string[],
): readonly string[] {
  return Object.entries({ ip: 4, ip6: 6 }).flatMap(([ip, family]) => {
    const own = prefixes.filter((prefix) => familyOf(prefix) === family);
    return own.length === 0 ? [] : `${ip} ${field} { ${own.join(', ')} }`;
  });
}

/** Returns the nftables match for these interfaces, or none for an empty list, which nft would refuse. */
function deviceIn(field: 'iifname' | 'oifname', devices: readonly string[]): readonly string[] {
  const quoted = devices.map((device) => `"${device}"`);
  return devices.length === 0 ? [] : [`${field} { ${quoted.join(', ')} }`];
}

/** Returns nftables rules that drop each packet that meets one match from `these` and one from `those`. */
function drops(these: readonly string[], those: readonly string[]): readonly string[] {
  return these.flatMap((one) => those.map((other) => `${one} ${other} counter drop`));
}
