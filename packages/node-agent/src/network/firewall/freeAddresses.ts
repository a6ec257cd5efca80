/**
 * Resets the TCP connections that lead to this host's free addresses, as they do after a power cut. Their clients would
 * otherwise retransmit for 15 minutes. Pure.
 *
 * Plugins allocate without the agent, so no list of free addresses would be current. The kernel decides instead: an address
 * is free if it has no route, or has failed to answer ARP or NDP on a bridge. A connection on which this host has seen a reply is
 * never reset. Nor is a SYN, because health checks count a refusal as an answer.
 */

import { bitsOf, formatPrefix, mergePrefixes, prefixOf, subtract } from '@hedgerow/core/address';
import type { Pool } from '@hedgerow/core/internal/pool';
import { isPodBridge } from '../../containers/networks/containerBridges.ts';
import { familyOf } from '../../support/addresses.ts';
import { joinSections, noRules, type RuleSection } from '../kernel/sections.ts';
import type { KernelInputs, KernelState } from '../state.ts';
import { containerOnlyPrefixes, uplinksOf } from './isolation.ts';
import { addressMatches } from './poolFilter.ts';

const unknownConnectionMatch = 'tcp flags & (syn | rst) == 0 ct state new';
const resetAction = 'counter reject with tcp reset';

const familySyntax = {
  4: { ip: 'ip', type: 'ipv4_addr', noNeighbour: 'icmp type 3 icmp code 1' },
  6: { ip: 'ip6', type: 'ipv6_addr', noNeighbour: 'icmpv6 type 1 icmpv6 code 3' },
} as const;

/** Adds the rules, if the agent has firewall rules and needs nft anyway. */
export function withResets(state: KernelState, inputs: KernelInputs): KernelState {
  const { firewall, tunnel, forwarded } = state;
  const usesNft = tunnel || forwarded.length > 0 || inputs.options.preserveSource === 'on';
  if (!firewall?.rules.length || !usesNft || inputs.lacksResets) return state;
  const pools = inputs.pools.filter((pool) => !allowsLiveMigration(pool));
  // The image's nft writes named sets on which a Kubernetes node's older nft crashes, so `accept` gets none.
  const bridged = pools.filter(
    (pool) => forwarded.length > 0 && inputs.networks.some((each) => isPodBridge(each, pool)),
  );
  const resets = joinSections(
    unroutedAddressRules(ownContainerPrefixes(inputs, pools)),
    silentAddressRules(ownContainerPrefixes(inputs, bridged)),
  );
  return { ...state, resets };
}

/** A migrating VM keeps its connections, and its address can reach this host before the VM does. */
function allowsLiveMigration({ prefix, blockLength }: Pool): boolean {
  return blockLength === bitsOf(familyOf(prefix));
}

/** Returns the space in these pools in which only this host's containers can have addresses. */
function ownContainerPrefixes(inputs: KernelInputs, pools: readonly Pool[]): readonly string[] {
  const closed = containerOnlyPrefixes({ ...inputs, pools }, uplinksOf(inputs)).map(prefixOf);
  const owned = (inputs.holdings ?? [])
    .filter(({ use }) => use !== 'resting')
    .map(({ prefix }) => prefixOf(prefix));
  const parts = owned.flatMap((prefix) => subtract(prefix, subtract(prefix, closed)));
  return mergePrefixes(parts).map(formatPrefix);
}

/** Packets without a route never reach the forward hook. A NAT chain sees them, and costs established flows nothing. */
function unroutedAddressRules(prefixes: readonly string[]): RuleSection {
  if (prefixes.length === 0) return noRules;
  const noRouteMatch = 'fib daddr type != local fib daddr oif missing';
  const rules = addressMatches('daddr', prefixes).map(
    (to) => `${unknownConnectionMatch} ${to} ${noRouteMatch} ${resetAction}`,
  );
  const hook = 'type nat hook prerouting priority -101';
  return { hooks: {}, chains: [{ name: 'unrouted_addresses', hook, rules }] };
}

/**
 * A bridge has a route for its whole pool. The host's own ICMP error shows that no container has answered for an address,
 * and a set remembers that. A container leaves the set with its first SYN or SYN-ACK, so before it has any connection.
 */
function silentAddressRules(prefixes: readonly string[]): RuleSection {
  const families = [...new Set(prefixes.map(familyOf))];
  if (families.length === 0) return noRules;
  const perFamily = families.map((family) => {
    const { ip, type, noNeighbour } = familySyntax[family];
    const set = `silent${family}`;
    const [to] = addressMatches(
      'daddr',
      prefixes.filter((prefix) => familyOf(prefix) === family),
    );
    return {
      // The timeout outlasts TCP's longest pause between two retransmissions, which is 2 minutes.
      set: `${set} { type ${type}; flags dynamic, timeout; timeout 5m; size 65535; }`,
      remember: `${noNeighbour} update @${set} { ct reply ${ip} saddr }`,
      rules: [
        `tcp flags & syn == syn delete @${set} { ${ip} saddr }`,
        `${unknownConnectionMatch} ${to} ${ip} daddr @${set} ${resetAction}`,
      ],
    };
  });
  const chain = { name: 'silent_addresses', rules: perFamily.flatMap(({ rules }) => rules) };
  return {
    sets: perFamily.map(({ set }) => set),
    hooks: {
      forward: [`tcp flags & syn == syn jump ${chain.name}`, `ct state new jump ${chain.name}`],
      output: perFamily.map(({ remember }) => remember),
    },
    chains: [chain],
  };
}
