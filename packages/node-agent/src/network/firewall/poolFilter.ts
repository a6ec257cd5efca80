/**
 * Builds the nftables rules that isolate the pools from other networks. No accept rule of Docker or a firewall manager
 * can override their drops, because they are in a separate table.
 */

import { bridgeName } from '../../containers/networks/bridges.ts';
import { tunnelDeviceName } from '../../containers/networks/localNetwork.ts';
import { familyOf } from '../../support/addresses.ts';
import type { NftChain } from '../kernel/nftables.ts';
import { joinSections, noRules, type RuleSection } from '../kernel/sections.ts';
import type { OpenPools } from './openPools.ts';

interface IsolationInputs {
  /** The prefixes that other networks must not reach. */
  readonly closed: readonly string[];
  /** The prefixes of all pools. */
  readonly pools: readonly string[];
  readonly open: OpenPools;
  /** The interfaces that lead to other machines. */
  readonly uplinks: readonly string[];
  readonly hasTunnel: boolean;
  /** The match for the tunnel's outer packets. */
  readonly outerPackets?: string | undefined;
}

const noRouteBackMatch = 'fib saddr . iif oif missing';

const memberSourcesChain: NftChain = {
  name: 'member_sources',
  rules: dropRules(['meta iifkind "bridge"', 'meta iifkind "veth"'], [noRouteBackMatch]),
};

/** Returns the rules that isolate the pools. */
export function poolFilter(network: string, isolation: IsolationInputs): RuleSection {
  const { closed, uplinks, hasTunnel } = isolation;
  if (closed.length === 0) return noRules;
  if (!hasTunnel) return otherNetworkRules(isolation);
  return joinSections(
    otherNetworkRules(isolation),
    forgedSourceRules(tunnelDeviceName(network), isolation),
    uplinkLeakDropRules(closed, uplinks),
  );
}

/** Drops new connections from the bridges of other networks. */
function otherNetworkRules({ closed, pools, uplinks }: IsolationInputs): RuleSection {
  // Allow connections with destination NAT, which published ports and Kubernetes Services use.
  const allowedMatches = [
    'ct status dnat',
    ...addressMatches('saddr', pools),
    ...deviceMatches('iifname', uplinks),
  ];
  const chain = {
    name: 'other_networks',
    rules: [
      ...allowedMatches.map((match) => `${match} return`),
      ...dropRules(['meta iifkind "bridge"'], addressMatches('daddr', closed)),
    ],
  };
  const forward = [`ct state invalid,new,untracked jump ${chain.name}`];
  return { hooks: { forward }, chains: [chain] };
}

/** Drops packets with a forged source before connection tracking, so that they cannot join a connection. */
function forgedSourceRules(device: string, isolation: IsolationInputs): RuleSection {
  const { closed, uplinks, open } = isolation;
  const poolSources = {
    name: 'pool_sources',
    rules: [
      ...deviceMatches('iifname', uplinks).map((match) => `${match} counter drop`),
      ...secondInterfaceMatches(open).map((match) => `${match} return`),
      `${noRouteBackMatch} counter drop`,
    ],
  };
  // A few comparisons are faster than a lookup in a set.
  const otherDeviceMatch = [bridgeName, device, 'lo']
    .map((each) => `iifname != "${each}"`)
    .join(' ');
  const prerouting = [
    ...forgedMemberRules(isolation),
    ...addressMatches('saddr', closed).map(
      (from) => `${from} ${otherDeviceMatch} jump ${poolSources.name}`,
    ),
  ];
  return { hooks: { prerouting }, chains: [memberSourcesChain, poolSources] };
}

/** Matches what a container on two open networks sends by one interface with the address of the other. */
function secondInterfaceMatches(open: OpenPools): readonly string[] {
  const withOpenSource = (devices: readonly string[]): readonly string[] =>
    deviceMatches('iifname', devices).flatMap((device) =>
      addressMatches('saddr', open.prefixes).map((from) => `${device} ${from}`),
    );
  // The wildcard needs no new rule for a new container, but would also match an isolated one.
  const ptpSenders = open.areAllOpen ? ['iifname "veth*"'] : withOpenSource(open.ptpInterfaces);
  const fromPtp = ptpSenders.flatMap((sender) =>
    ['veth*', ...open.bridges].map((device) => `${sender} fib saddr oifname "${device}"`),
  );
  return [...withOpenSource(open.bridges), ...fromPtp];
}

/**
 * Returns the rules that drop pool traffic which would leave by an uplink, where another program's route outranks the
 * blackholes. Only the last hook knows the interface of a host's own packet after destination NAT.
 */
export function uplinkLeakDropRules(
  closed: readonly string[],
  uplinks: readonly string[],
): RuleSection {
  const postrouting = dropRules(addressMatches('daddr', closed), deviceMatches('oifname', uplinks));
  return { hooks: { postrouting }, chains: [] };
}

/** Keeps a container from sending to the tunnel with the address of a member's host. */
function forgedMemberRules({ outerPackets, uplinks }: IsolationInputs): readonly string[] {
  if (outerPackets === undefined) return [];
  const nonUplinkMatch = [outerPackets, ...uplinks.map((uplink) => `iifname != "${uplink}"`)].join(
    ' ',
  );
  return [`${nonUplinkMatch} jump ${memberSourcesChain.name}`];
}

/** Returns one nftables address match for each family among the prefixes. */
export function addressMatches(
  field: 'saddr' | 'daddr',
  prefixes: readonly string[],
): readonly string[] {
  return Object.entries({ ip: 4, ip6: 6 }).flatMap(([ip, family]) => {
    const familyPrefixes = prefixes.filter((prefix) => familyOf(prefix) === family);
    return familyPrefixes.length === 0 ? [] : `${ip} ${field} { ${familyPrefixes.join(', ')} }`;
  });
}

/** Returns the nftables match for these interfaces, or none for an empty list, which nft would refuse. */
export function deviceMatches(
  field: 'iifname' | 'oifname',
  devices: readonly string[],
): readonly string[] {
  const quoted = devices.map((device) => `"${device}"`);
  return devices.length === 0 ? [] : [`${field} { ${quoted.join(', ')} }`];
}

/** Returns nftables rules that drop each packet that meets one match from `firstMatches` and one from `secondMatches`. */
function dropRules(
  firstMatches: readonly string[],
  secondMatches: readonly string[],
): readonly string[] {
  return firstMatches.flatMap((one) =>
    secondMatches.map((other) => `${one} ${other} counter drop`),
  );
}
