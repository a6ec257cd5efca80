/** The rules of an encrypted tunnel: they admit it through the host's firewall, and keep other pool traffic off the uplink. Pure. */

import { covers, formatPrefix, prefixOf, subtract } from '@hedgerow/core/address';
import { tunnelDeviceName } from '../../containers/networks/localNetwork.ts';
import { joinSections, type RuleSection } from '../kernel/sections.ts';
import { blackholeTable } from '../routes/blackholes.ts';
import type { KernelInputs, KernelState } from '../state.ts';
import { innerVxlanPort, wireguardArrivalAddress, wireguardDeviceName } from '../tunnel/carrier.ts';
import type { FirewallRule } from './iptables/chains.ts';
import { containerOnlyPrefixes, uplinksOf } from './isolation.ts';
import { uplinkLeakDropRules } from './poolFilter.ts';
import { removedHostRules } from './removedHosts.ts';

/**
 * Returns the nftables rules that let only the tunnel packets of `senders` reach this host through WireGuard. Those of
 * them that are `removed` from the cluster can only answer the hold-down probe.
 */
export function wireguardSenderFilter(
  inputs: KernelInputs,
  port: number,
  senders: readonly string[],
  removed: readonly string[],
): RuleSection {
  const fromWireguard = `iifname "${wireguardDeviceName(tunnelDeviceName(inputs.network))}"`;
  const innerPortMatch = `udp dport ${innerVxlanPort(port)}`;
  const acceptRules =
    senders.length > 0 ? [`${innerPortMatch} ip6 saddr { ${senders.join(', ')} } return`] : [];
  const sendersChain = { name: 'tunnel_senders', rules: [...acceptRules, 'drop'] };
  // firewalld accepts translated packets in every zone, so this needs neither a change to it nor a reload.
  const admitChain = {
    name: 'admit',
    hook: 'type nat hook prerouting priority -101',
    rules: [`${fromWireguard} ${innerPortMatch} dnat ip6 to ${wireguardArrivalAddress}`],
  };
  return joinSections(removedHostRules(inputs, innerVxlanPort(port), removed), {
    hooks: { input: [`${fromWireguard} jump ${sendersChain.name}`] },
    chains: [sendersChain, admitChain],
  });
}

/** Adds the rules that an encrypted tunnel needs beside its filter. */
export function withEncryption(state: KernelState, inputs: KernelInputs): KernelState {
  const { network, tunnel, firewall } = state;
  if (tunnel?.device.key === undefined) return state;
  const stateWithDrops = withTunnelBypassDrops(
    { ...withMigrationBlackholes(state, inputs), tunnel },
    inputs,
  );
  if (firewall === undefined || firewall.rules.length === 0) return stateWithDrops;
  const rules = [...firewall.rules, ...wireguardAcceptRules(network, tunnel.device.port)];
  return { ...stateWithDrops, firewall: { ...firewall, rules } };
}

/** These rules pass the tunnel through ufw, which drops IPv6 in both directions if its IPv6 support is off. */
function wireguardAcceptRules(network: string, port: number): readonly FirewallRule[] {
  const ruleTail = `${wireguardDeviceName(tunnelDeviceName(network))} -p udp --dport ${innerVxlanPort(port)} -j ACCEPT`;
  return [
    { family: 6, chain: 'input', text: `-i ${ruleTail}` },
    { family: 6, chain: 'output', text: `-o ${ruleTail}` },
  ];
}

/** Drops pool traffic that has no route through the tunnel. With `forwarding: on`, `withIsolation` has done so. */
function withTunnelBypassDrops(
  state: KernelState & Required<Pick<KernelState, 'tunnel'>>,
  inputs: KernelInputs,
): KernelState {
  const { tunnel, blackholes, forwarded } = state;
  if (forwarded.length > 0) return state;
  const uplinks = uplinksOf(inputs);
  const closedPrefixes = containerOnlyPrefixes(inputs, uplinks);
  const filter = joinSections(tunnel.filter, uplinkLeakDropRules(closedPrefixes, uplinks));
  return {
    ...state,
    tunnel: { ...tunnel, filter },
    blackholes: {
      table: blackholeTable,
      prefixes: [...closedPrefixes, ...(blackholes?.prefixes ?? [])],
      closed: closedPrefixes,
    },
  };
}

/**
 * A pool under migration is not closed, because the old network still carries parts of it. These blackholes keep the
 * rest off the default route: the addresses outside the fence, and those that belong in the tunnel.
 */
function withMigrationBlackholes(state: KernelState, inputs: KernelInputs): KernelState {
  const pools = inputs.pools.filter(({ name }) => inputs.fenced.includes(name));
  if (pools.length === 0) return state;
  const unfencedPrefixes = containerOnlyPrefixes(
    { ...inputs, pools, fenced: [] },
    uplinksOf(inputs),
  ).flatMap((prefix) => subtract(prefixOf(prefix), inputs.fencedRanges));
  const tunnelledPrefixes = [...state.routes, ...state.unroutable]
    .map(({ prefix }) => prefixOf(prefix))
    .filter((prefix) => pools.some((pool) => covers(prefixOf(pool.prefix), prefix)));
  const added = new Set([...unfencedPrefixes, ...tunnelledPrefixes].map(formatPrefix));
  const prefixes = [...added, ...(state.blackholes?.prefixes ?? [])];
  return { ...state, blackholes: { ...state.blackholes, table: blackholeTable, prefixes } };
}
