/**
 * Builds the nftables rules for traffic between containers. They separate the pools with `isolated=true` from the other
 * pools, keep Docker's closed networks closed, and keep source addresses where a runtime would masquerade them. Pure.
 *
 * The sending and the receiving host both apply the rules, so a host that has not learned of a change cannot undo it.
 */

import { overlaps, prefixOf } from '@hedgerow/core/address';
import { hasHostRanges, type Pool } from '@hedgerow/core/internal/pool';
import { bridgeName, userBridges } from '../../containers/networks/bridges.ts';
import { tunnelDeviceName } from '../../containers/networks/localNetwork.ts';
import { familyOf } from '../../support/addresses.ts';
import type { NftChain, NftTable } from '../kernel/nftables.ts';
import { joinSections, noRules, type RuleSection, tableFromSections } from '../kernel/sections.ts';
import type { KernelInputs, KernelState } from '../state.ts';
import type { BridgeRestriction } from './closedBridges.ts';
import { type OpenPools, openPoolsOf } from './openPools.ts';
import { addressMatches, deviceMatches } from './poolFilter.ts';
import { probePort } from './removedHosts.ts';

/** Returns the table without rules, which removes it from the kernel. */
export function noRulesBetweenPools(network: string): NftTable {
  return { name: `${tunnelDeviceName(network)}_networks`, chains: [] };
}

/**
 * Adds the rules to the desired state, except for an agent that has no other reason to read the firewall. The filters
 * join the packet filter only if the agent manages the firewall: otherwise 0.5.0 would leave them there after a downgrade.
 */
export function withRulesBetweenPools(state: KernelState, inputs: KernelInputs): KernelState {
  const { name } = noRulesBetweenPools(inputs.network);
  const { filters, nat } = rulesBetweenPools(inputs, state);
  if (state.firewall) return { ...state, separation: filters, betweenPools: { name, chains: nat } };
  const betweenPools = tableFromSections(name, [filters, { hooks: {}, chains: nat }]);
  const tableMayExist = state.tunnel ?? inputs.hasUsedIsolation;
  if (!tableMayExist && betweenPools.chains.length === 0) return state;
  return { ...state, separation: noRules, betweenPools };
}

/** A host without isolated pools, ranges and Docker networks of the user normally needs no rules. */
function rulesBetweenPools(
  inputs: KernelInputs,
  state: KernelState,
): { readonly filters: RuleSection; readonly nat: readonly NftChain[] } {
  const { network, pools, networks, probeRoutes } = inputs;
  const tunnel = tunnelDeviceName(network);
  const routed = pools.filter(({ routes }) => routes !== 'none');
  const routedPrefixes = routed.map(({ prefix }) => prefix);
  const restrictedRules = restrictedBridgeRules(inputs.closedBridges ?? [], routedPrefixes, tunnel);
  if (routed.some(({ isolated }) => isolated)) {
    const sections = [
      isolatedPoolRules(routed, tunnel),
      forgedSourceRules(routedPrefixes, openPoolsOf(inputs)),
      restrictedRules,
    ];
    const filters = joinSections(...sections, markHostPackets(tunnel, routedPrefixes));
    return { filters, nat: [preserveSourceChain(trafficMatches(routedPrefixes, routedPrefixes))] };
  }
  const managesForwarding = state.forwarded.length > 0;
  const bridges = managesForwarding ? userBridges(networks) : [];
  const bridgedPools = routedPrefixes.filter((pool) =>
    bridges.some(({ prefix }) => overlaps(prefixOf(pool), prefix)),
  );
  // `ipMasq` exempts only the host's own range. An agent that needs nft for nothing else writes no rule against that.
  const rangePools = managesForwarding || state.tunnel ? routed.filter(hasHostRanges) : [];
  const preserved = [
    ...trafficMatches(bridgedPools, routedPrefixes),
    ...rangePools.flatMap(({ prefix }) => trafficMatches([prefix], [prefix])),
  ];
  // A forgotten member may still isolate a pool that has been opened since. The hold-down probe must pass there too.
  const probeMarkRules = probeRoutes.some((route) => route.tunnel)
    ? markHostPackets(tunnel, routedPrefixes)
    : noRules;
  return {
    filters: joinSections(restrictedRules, probeMarkRules),
    nat: preserved.length > 0 ? [preserveSourceChain(preserved)] : [],
  };
}

/**
 * A host sends into the tunnel from an address of one pool, but must reach all pools. It marks its own packets with the
 * highest TTL, as in RFC 5082. No packet that it forwards for a container can have that TTL.
 */
const hostPacketMarkerTtl = 255;
const ttlFields = { 4: 'ip ttl', 6: 'ip6 hoplimit' } as const;

function markHostPackets(tunnel: string, pools: readonly string[]): RuleSection {
  const output = ([4, 6] as const).flatMap((family) =>
    addressMatches('daddr', inFamily(family, pools)).map(
      (to) => `oifname "${tunnel}" ${to} ${ttlFields[family]} set ${hostPacketMarkerTtl}`,
    ),
  );
  return { hooks: { output }, chains: [] };
}

function isolatedPoolRules(pools: readonly Pool[], tunnel: string): RuleSection {
  const allowedMatches = [
    // Accept only the replies of a connection, so that one which predates the isolation ends too.
    'ct direction reply',
    'ct state related',
    // Published ports are open to everyone.
    'ct status dnat',
    // The kernel has lowered the TTL by one before this hook.
    ...Object.values(ttlFields).map(
      (field) => `iifname "${tunnel}" ${field} ${hostPacketMarkerTtl - 1}`,
    ),
  ];
  const prefixes = pools.map(({ prefix }) => prefix);
  const dropRulesByPool = pools
    .filter(({ isolated }) => isolated)
    .flatMap(({ prefix }) => {
      const others = prefixes.filter((other) => other !== prefix);
      return [...trafficMatches([prefix], others), ...trafficMatches(others, [prefix])];
    });
  const rules = [
    ...allowedMatches.map((match) => `${match} return`),
    // Reset TCP connections, so that a client tries the next address of a container that is in both pools at once.
    ...dropRulesByPool.map((match) => `${match} meta l4proto tcp counter reject with tcp reset`),
    ...dropRulesByPool.map((match) => `${match} counter drop`),
  ];
  const chain = { name: 'isolated_pools', rules };
  // Packets within one pool are the common ones, and skip the chain.
  return {
    hooks: { forward: dropRulesByPool.map((match) => `${match} jump ${chain.name}`) },
    chains: [chain],
  };
}

/**
 * Enforces Docker's `--internal` and `enable_icc=false`, whose own rules come after those that accept the pools. A
 * network spans its pool on all hosts.
 */
function restrictedBridgeRules(
  bridges: readonly BridgeRestriction[],
  pools: readonly string[],
  tunnel: string,
): RuleSection {
  const dropped = bridges.flatMap(({ device, subnet, restriction }) => {
    const bridgePool = pools.find((pool) => overlaps(prefixOf(pool), prefixOf(subnet)));
    if (bridgePool === undefined) return [];
    const ip = familyOf(bridgePool) === 4 ? 'ip' : 'ip6';
    if (restriction === 'no-icc')
      return addressMatches('saddr', inFamily(familyOf(bridgePool), pools)).map(
        (from) => `oifname "${device}" ${from} ct status & dnat == 0`,
      );
    return [
      `oifname "${device}" iifname != "${device}" ${ip} saddr != ${bridgePool}`,
      `iifname "${device}" oifname != "${device}" ${ip} daddr != ${bridgePool}`,
    ];
  });
  if (dropped.length === 0) return noRules;
  // The hold-down probe must find these containers too.
  const probes = Object.values(ttlFields).map(
    (field) => `udp dport ${probePort} iifname "${tunnel}" ${field} ${hostPacketMarkerTtl - 1}`,
  );
  const rules = [
    ...['ct direction reply', 'ct state related', ...probes].map((match) => `${match} return`),
    ...dropped.map((match) => `${match} counter drop`),
  ];
  const chain = { name: 'closed_networks', rules };
  return { hooks: { forward: [`jump ${chain.name}`] }, chains: [chain] };
}

/**
 * Keeps a container from posing as one on the other side of an isolation, on the interfaces whose sources neither the pool
 * filter nor `rp_filter` may check.
 */
function forgedSourceRules(pools: readonly string[], open: OpenPools): RuleSection {
  const closedPools = pools.filter((pool) => !open.prefixes.includes(pool));
  const dropForged = (devices: readonly string[], sources: readonly string[]): readonly string[] =>
    deviceMatches('iifname', devices).flatMap((device) =>
      addressMatches('saddr', sources).map(
        (from) => `${device} ${from} fib saddr . iif oif missing counter drop`,
      ),
    );
  const prerouting = [
    ...dropForged(open.bridges.includes(bridgeName) ? [] : [bridgeName], pools),
    ...dropForged([...open.bridges, ...open.ptpInterfaces], closedPools),
  ];
  return { hooks: { prerouting }, chains: [] };
}

/**
 * Maps connections to their own source address, ahead of the masquerading of Docker, Podman and `ipMasq`. That would give
 * them the tunnel's address, which may be in another pool.
 */
function preserveSourceChain(matches: readonly string[]): NftChain {
  const mappings = matches.map((match) => {
    const [ip] = match.split(' ');
    return `${match} snat ${ip} to ${ip} saddr`;
  });
  // Leave connections to published ports and Services to their own rules, because their replies may need masquerading.
  const rules = ['ct status dnat accept', ...mappings];
  return { name: 'sources', hook: 'type nat hook postrouting priority 90', rules };
}

/** Returns one match for each address family that both lists have. */
function trafficMatches(from: readonly string[], to: readonly string[]): readonly string[] {
  return ([4, 6] as const).flatMap((family) => {
    const [source] = addressMatches('saddr', inFamily(family, from));
    const [destination] = addressMatches('daddr', inFamily(family, to));
    return source && destination ? `${source} ${destination}` : [];
  });
}

function inFamily(family: 4 | 6, prefixes: readonly string[]): readonly string[] {
  return prefixes.filter((prefix) => familyOf(prefix) === family);
}
