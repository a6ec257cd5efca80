/**
 * Keeps a host on which the agent has turned on forwarding from routing for its neighbours. Pure.
 *
 * The rules come after all others in FORWARD, so whatever the user or another program accepts there passes. They differ
 * from a policy of DROP in that they spare the host's own containers, VMs and VPN clients, for which their programs may
 * write only nftables rules.
 */

import {
  formatAddress,
  formatPrefix,
  type Prefix,
  prefixOf,
  subtract,
} from '@hedgerow/core/address';
import type { Pool } from '@hedgerow/core/internal/pool';
import { isContainerBridge } from '../../containers/networks/containerBridges.ts';
import { familyOf } from '../../support/addresses.ts';
import type { KernelInputs, KernelState } from '../state.ts';
import { configuredEndpoints } from '../tunnel/endpoint.ts';
import type { FirewallRule } from './iptables/chains.ts';
import { containerOnlyPrefixes, uplinksOf } from './isolation.ts';
import { memberHosts } from './memberHosts.ts';
import { probePort } from './removedHosts.ts';

/** The interfaces of other runtimes that work at once, even while the agent is down. */
const otherRuntimeInterfaces = ['docker+', 'br-+', 'podman+', 'virbr+', 'veth+'];

/** The usual interfaces of VPNs and of VMs without a bridge. They too work at once, even without an address. */
const vpnAndVmInterfaces = ['wg+', 'tun+', 'tap+', 'vnet+'];

/** The names of network cards. On a host that is itself a container, they are virtual. */
const nicNamePattern = /^(eth|en|wl)/;

/** Adds the rules for each address family whose forwarding is the agent's own. */
export function withTransitRules(state: KernelState, inputs: KernelInputs): KernelState {
  const { firewall } = state;
  if (firewall === undefined) return state;
  const { ownForwarding = [] } = inputs;
  const rules = ownForwarding.flatMap((family) =>
    transitRules(state, inputs, family).map(
      (text): FirewallRule => ({ family, chain: 'transit', text }),
    ),
  );
  return {
    ...state,
    ownForwarding,
    firewall: { ...firewall, rules: [...firewall.rules, ...rules] },
  };
}

function transitRules(state: KernelState, inputs: KernelInputs, family: 4 | 6): readonly string[] {
  const { pools, hostBridges = [] } = inputs;
  const addressedDevices = uplinksOf(inputs);
  const uplinks = addressedDevices.filter((device) => leadsToOtherMachines(device, inputs));
  const vpnAndVmDevices = new Set([
    ...vpnAndVmInterfaces,
    ...addressedDevices.filter((each) => !uplinks.includes(each)),
  ]);
  const familyPools = pools.filter(({ prefix }) => familyOf(prefix) === family);
  const containerPrefixes = familyPools
    .filter(({ routes }) => routes !== 'none')
    .flatMap((pool) => poolPrefixesOutsideLans(inputs, pool));
  const exemptMatches = [
    '-m conntrack --ctstate RELATED,ESTABLISHED',
    '-m conntrack --ctstate DNAT',
    ...familyPools.flatMap((pool) => untunnelledTrafficMatches(state, inputs, pool)),
    // With br_netfilter, frames within a bridge pass FORWARD too.
    ...hostBridges.map((bridge) => `-i ${bridge} -o ${bridge}`),
  ];
  const otherRuntimeDevices = [
    ...otherRuntimeInterfaces,
    ...hostBridges.filter((bridge) => !state.bridges?.includes(bridge)),
  ];
  return [
    ...exemptMatches.map((match) => `${match} -j RETURN`),
    ...uplinks.map((uplink) => `-i ${uplink} -j DROP`),
    ...otherRuntimeDevices.map((guest) => `-i ${guest} -j RETURN`),
    ...[...vpnAndVmDevices].flatMap((device) => [
      ...containerPrefixes.map((prefix) => `-i ${device} -d ${formatPrefix(prefix)} -j DROP`),
      `-i ${device} -j RETURN`,
    ]),
    '-j DROP',
  ];
}

/** True for an interface to a network that is not this host's own: a LAN, the default route, or the cluster's VPN. */
function leadsToOtherMachines(
  device: string,
  { outerInterfaces = [], vpn = [], networks, options }: KernelInputs,
): boolean {
  if (outerInterfaces.includes(device) || nicNamePattern.test(device)) return true;
  const endpoints = [...configuredEndpoints(options), ...vpn.map(({ address }) => address)];
  return networks.some(
    (each) => each.device === device && endpoints.includes(formatAddress(each.address)),
  );
}

function poolPrefixesOutsideLans({ networks }: KernelInputs, pool: Pool): readonly Prefix[] {
  const lans = networks.filter((network) => !isContainerBridge(network, pool));
  return subtract(
    prefixOf(pool.prefix),
    lans.map(({ prefix }) => prefix),
  );
}

/** Matches the packets that reach a pool's containers without the tunnel, as with `host-gw` and `export`. */
function untunnelledTrafficMatches(
  { tunnel }: KernelState,
  inputs: KernelInputs,
  pool: Pool,
): readonly string[] {
  const closedPrefixes = tunnel
    ? containerOnlyPrefixes(inputs, uplinksOf(inputs)).map(prefixOf)
    : [];
  const openPrefixes = poolPrefixesOutsideLans(inputs, pool).flatMap((prefix) =>
    subtract(prefix, closedPrefixes),
  );
  const destinations = openPrefixes.map((prefix) => `-d ${formatPrefix(prefix)}`);
  if (!pool.isolated || inputs.options.routes !== 'host-gw') return destinations;
  const fromMembers = memberHosts(inputs)
    .filter((host) => familyOf(host) === familyOf(pool.prefix))
    .flatMap((host) => destinations.map((to) => `-s ${host} ${to}`));
  // If this host is forgotten, the hold-down probe may come from a member that it has never learned of.
  return [...fromMembers, ...destinations.map((to) => `${to} -p udp --dport ${probePort}`)];
}
