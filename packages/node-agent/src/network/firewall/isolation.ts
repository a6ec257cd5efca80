/**
 * Keeps other networks out of the routed pools, and the pools' traffic off the uplink. Pure. Nothing here depends on ownership, so the
 * first round after a start writes all of it, and it stays correct while the agent is down.
 */

import {
  contains,
  formatAddress,
  formatPrefix,
  lastAddress,
  overlaps,
  type Prefix,
  prefixOf,
  sizeNumber,
  subtract,
} from '@hedgerow/core/address';
import type { Pool } from '@hedgerow/core/internal/pool';
import { bridgeName, userBridges } from '../../containers/networks/bridges.ts';
import { isContainerBridge, isPodBridge } from '../../containers/networks/containerBridges.ts';
import type { HostNetwork } from '../../containers/networks/networks.ts';
import { familyOf, validAddresses } from '../../support/addresses.ts';
import { noRules } from '../kernel/sections.ts';
import { blackholeTable } from '../routes/blackholes.ts';
import type { KernelInputs, KernelState } from '../state.ts';
import { tunnelPacketMatch } from '../tunnel/filter.ts';
import type { FirewallRule } from './iptables/chains.ts';
import { openPoolsOf } from './openPools.ts';
import { poolFilter } from './poolFilter.ts';

/**
 * Adds the rules that keep other networks out of the pools, if the agent manages the firewall in this desired state.
 */
export function withIsolation(state: KernelState, inputs: KernelInputs): KernelState {
  const { network, pools, firewall, tunnel, forwarded } = state;
  if (firewall === undefined) return state;
  if (forwarded.length === 0) return { ...state, poolFilter: noRules };
  const uplinks = uplinksOf(inputs);
  const closedPrefixes = containerOnlyPrefixes(inputs, uplinks);
  const hasTunnel = tunnel !== undefined;
  const outerPacketMatch = tunnel && tunnelPacketMatch(network, tunnel.device.port);
  const open = openPoolsOf(inputs);
  const openInterfaces = [...open.bridges, ...open.ptpInterfaces];
  const filteredState = {
    ...state,
    ...(openInterfaces.length > 1 && { looseInterfaces: openInterfaces }),
    poolFilter: poolFilter(network, {
      closed: closedPrefixes,
      pools,
      open,
      uplinks,
      hasTunnel,
      outerPackets: outerPacketMatch,
    }),
  };
  // Without a tunnel, container traffic must use the uplink, so omit the blackhole routes and drop rules below.
  if (!hasTunnel) return filteredState;
  const prefixes = [...closedPrefixes, ...(state.blackholes?.prefixes ?? [])];
  const drops = closedPrefixes.flatMap((prefix) => finalDropRules(prefix, inputs));
  return {
    ...filteredState,
    blackholes: { table: blackholeTable, prefixes, closed: closedPrefixes },
    firewall: { ...firewall, rules: [...firewall.rules, ...drops] },
  };
}

/** Returns the bridges of the routed pools' networks. It includes that of `up` even before Docker creates it. */
export function containerBridges(inputs: KernelInputs): readonly string[] {
  const routed = inputs.pools.filter(({ routes }) => routes !== 'none');
  const uplinks = uplinksOf(inputs);
  const found = inputs.networks
    .filter((network) => routed.some((pool) => needsProxyArp(network, pool)))
    .map(({ device }) => device)
    .filter((device) => !uplinks.includes(device));
  return [...new Set([bridgeName, ...found])].sort();
}

/** The containers on a range's bridge take the whole range for on-link, though those of `ptp` in it are not. */
function needsProxyArp(network: HostNetwork, pool: Pool): boolean {
  return (network.prefix.family === 4 ? isContainerBridge : isPodBridge)(network, pool);
}

/** Returns the interfaces that lead to other machines. */
export function uplinksOf({ networks, hostAddresses, options }: KernelInputs): readonly string[] {
  const own = [...hostAddresses, ...(options.nodeAddresses ?? [])];
  const uplinks = networks.filter(({ address }) => own.includes(formatAddress(address)));
  return [...new Set(uplinks.map(({ device }) => device))]
    .filter((device) => device !== bridgeName)
    .sort();
}

/**
 * Returns the pool prefixes that other networks must not reach, which are those that only containers use. It omits
 * LANs, excluded ranges and pools under migration, whose traffic reaches this host in other ways.
 */
export function containerOnlyPrefixes(
  inputs: KernelInputs,
  uplinks: readonly string[],
): readonly string[] {
  const { pools, fenced, networks, members } = inputs;
  const hosts = validAddresses([...members.values()].flatMap(({ nodeAddresses }) => nodeAddresses));
  return pools.flatMap((pool) => {
    const prefix = prefixOf(pool.prefix);
    if (pool.routes === 'none' || fenced.includes(pool.name)) return [];
    if (hosts.some((host) => contains(prefix, host))) return [];
    const lans = networks.filter(
      (network) =>
        uplinks.includes(network.device) ||
        !(network.device === bridgeName || isContainerBridge(network, pool)),
    );
    const openPrefixes = [...lans.map((lan) => lan.prefix), ...foreignRanges(pool)];
    return subtract(prefix, openPrefixes).map(formatPrefix);
  });
}

/**
 * Returns the pool's exclusions in which other machines may be. It omits the first and last address of an earlier
 * prefix, which `pool grow` excludes although no machine has them.
 */
function foreignRanges({ exclude = [], grownFrom = [] }: Pool): readonly Prefix[] {
  const boundaryAddresses = grownFrom
    .map(prefixOf)
    .flatMap((earlier) => [earlier, lastAddress(earlier)]);
  return exclude
    .map(prefixOf)
    .filter(
      (range) => sizeNumber(range) > 2 || !boundaryAddresses.some((end) => contains(range, end)),
    );
}

/**
 * Returns the last rules for a prefix, which drop the remaining traffic to the tunnel and Docker's bridges whatever the
 * policy of FORWARD is. They are iptables rules, so that the user's rules can accept packets first.
 */
function finalDropRules(prefix: string, { networks }: KernelInputs): readonly FirewallRule[] {
  const bridges = userBridges(networks).filter((each) => overlaps(each.prefix, prefixOf(prefix)));
  return ['hedgerow+', ...bridges.map(({ device }) => device)].map((device) => {
    const text = `-d ${prefix} -o ${device} -j DROP`;
    return { family: familyOf(prefix), chain: 'forward', text };
  });
}
