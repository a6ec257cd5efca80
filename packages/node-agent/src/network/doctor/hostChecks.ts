/** Checks of the host's networking, which containers need to reach other nodes. */

import { isIP } from 'node:net';
import { prefixOf } from '@hedgerow/core/address';
import { hasHostRanges, type Pool } from '@hedgerow/core/internal/pool';
import type { Facts } from '../../cli/doctor/facts.ts';
import { type Finding, okFinding, skippedFinding, toFinding } from '../../cli/doctor/findings.ts';
import { defaultExportTable } from '../../contract/routing.ts';
import type { Status } from '../../contract/status.ts';
import { familyOf } from '../../support/addresses.ts';
import { plural, shellQuote } from '../../support/text.ts';
import { forwardingSysctls } from '../forwarding.ts';
import { routeModeOf } from '../index.ts';
import { innerVxlanPort, wireguardDeviceName } from '../tunnel/carrier.ts';
import { type ForwardChain, firewalldCommand, predictVerdict } from './firewall/chains.ts';
import { findBlockingDropRule } from './firewall/restrictions.ts';
import { ufwBlocks } from './firewall/ufw.ts';
import { networkFault } from './messages.ts';
import type { ProbedPaths } from './packets/types.ts';
import { areShadowed } from './shadowedAddresses.ts';

/** The names of the sysctls for a bridge's proxy ARP and its delay. */
export function bridgeSysctls(bridge: string): { readonly arp: string; readonly delay: string } {
  return {
    arp: `net.ipv4.conf.${bridge}.proxy_arp`,
    delay: `net.ipv4.neigh.${bridge}.proxy_delay`,
  };
}

/** Checks that this host forwards packets of the pools' address families. */
export function checkForwarding({ pools, sysctls }: Facts): readonly Finding[] {
  const routed = pools.filter(({ routes }) => routes !== 'none');
  const families = new Set(routed.map(({ prefix }) => familyOf(prefix)));
  if (families.size === 0) families.add(4);
  return [...families].sort().map((family) => {
    const name = forwardingSysctls[family];
    if (sysctls[name] !== '0') return okFinding(`${name} is on`);
    return networkFault('forwarding-off', 'sysctl', { family, setting: name });
  });
}

/** Checks that packets reach the containers of other nodes. */
export function checkRoutes({
  agent,
  config,
  pools,
  routes,
  probes,
  packets = [],
  firewall,
  overlaps,
}: Facts): readonly Finding[] {
  if (routes.problem !== undefined)
    return [networkFault('routing', 'unreadable', { detail: routes.problem })];
  const others = agent.nodes?.filter(({ state, owned }) => state !== 'here' && owned.length > 0);
  const missing = agent.status?.waiting.filter(({ code }) => code.startsWith('route')) ?? [];
  const { status } = agent;
  const paths = packets.flatMap((network) => network.paths);
  const found = [
    ...missing.map((entry) => toFinding('problem', entry)),
    ...(status
      ? probes.flatMap((probe) => checkProbe(status, probe, paths, { firewall, overlaps }))
      : []),
  ];
  if (found.length > 0) return found;
  if (others?.length !== 0 && (routeModeOf(status ?? config).writesRoutes || routes.count > 0)) {
    const why = 'a probe needs this agent, and a host that answers and has a tunnel or a container';
    return [skippedFinding(`${plural(routes.count, 'route')} to other hosts, not probed: ${why}`)];
  }
  if (others === undefined)
    return [skippedFinding('the space of other hosts is known only while the agent runs')];
  if (others.length === 0) return [okFinding('no other host has containers')];
  if (pools.length > 0 && pools.every((pool) => pool.routes === 'none'))
    return [okFinding('no pool needs routes between hosts')];
  if (!routeModeOf(config).writesRoutes) return [networkFault('routing', 'off', {})];
  return [networkFault('routing', 'not-restarted', { mode: config.routes })];
}

/** One finding for each address family in which the member has a live address. */
function checkProbe(
  { routes, tunnel, waiting }: Status,
  probe: Facts['probes'][number],
  paths: readonly ProbedPaths[],
  { firewall = [], overlaps }: Pick<Facts, 'firewall' | 'overlaps'>,
): Finding[] {
  const { name, addresses } = probe;
  // Also count answers to the packet probe: a container without a default route answers containers, but not this host.
  const answeredAddresses = [probe, ...paths.flatMap(({ members }) => members)].flatMap(
    (each) => each.answered,
  );
  const modeText = (mode: string, port?: number): string =>
    port ? `${mode} on UDP port ${port}` : mode;
  const ownMode = modeText(routes, tunnel?.port);
  // The agent's status reports a member that differs in encryption.
  const isOtherMode =
    routeModeOf({ routes }).encrypts !== routeModeOf({ routes: probe.mode }).encrypts;
  if (isOtherMode && waiting.some(({ cause }) => cause === 'encryption')) return [];
  if (isOtherMode || probe.port !== tunnel?.port) {
    const mode = modeText(probe.mode, probe.port);
    return [networkFault('routing', 'modes-differ', { name, mode, ownMode })];
  }
  let hint =
    'check that its containers have a default route. Use routes: vxlan if the network between the hosts drops pool addresses';
  if (tunnel) hint = `allow UDP port ${tunnel.port} between the hosts, in both directions`;
  if (tunnel?.encrypted && tunnel.endpoints?.every(({ hasHandshake }) => hasHandshake))
    hint = `check that both firewalls accept UDP port ${innerVxlanPort(tunnel.port)} on ${wireguardDeviceName(tunnel.device)}. firewalld needs StrictForwardPorts=no`;
  if (routeModeOf({ routes }).exportsBlocks)
    hint = `check on both hosts that BIRD or FRR runs, announces kernel table ${defaultExportTable} (or your export-table), and installs the routes that it learns`;
  const underlayFamily = tunnel?.endpoints?.some(({ address }) => isIP(address) === 6) ? 6 : 4;
  const chains = firewall.filter(({ families }) => families.includes(underlayFamily));
  return [...Map.groupBy(addresses, isIP).values()].map((probedAddresses) => {
    const reachedAddress = probedAddresses.find((address) => answeredAddresses.includes(address));
    if (reachedAddress !== undefined)
      return okFinding(`${reachedAddress} on ${name} answers through ${ownMode}`);
    if (areShadowed(overlaps, probedAddresses))
      return skippedFinding(`the path to ${name} is untested until the overlap is removed`);
    if (tunnel && chains.some((chain) => ufwBlocks(chain, 'udp', tunnel.port)))
      return networkFault('routing', 'ufw-blocks', { name, port: tunnel.port });
    return networkFault('routing', 'no-answer', {
      name,
      addresses: probedAddresses,
      mode: ownMode,
      hint,
    });
  });
}

/** Checks proxy ARP. Containers on a bridge treat their subnet as on-link, so the host must answer for the others in it. */
export function checkBridges(facts: Facts): readonly Finding[] {
  return [...checkSharedBridges(facts), ...checkRangeBridges(facts)];
}

/** A bridge in a host's range needs proxy ARP only beside a network of `ptp`. */
function checkRangeBridges({ cni, pools, sysctls, runtimes = [] }: Facts): readonly Finding[] {
  const ptpPools = [
    ...cni.networks.filter(({ plugin }) => plugin?.type === 'ptp'),
    ...runtimes.flatMap(({ networks = [] }) => networks).filter(({ link }) => link?.type === 'ptp'),
  ].flatMap((network) => network.pools);
  const mixedPools = pools
    .filter((pool) => hasHostRanges(pool) && familyOf(pool.prefix) === 4)
    .filter(({ name }) => ptpPools.includes(name));
  return cni.networks.flatMap(({ bridge, pools: names }) => {
    if (bridge === undefined || !mixedPools.some(({ name }) => names.includes(name))) return [];
    const { arp, delay } = bridgeSysctls(bridge);
    const command = `sysctl -w ${shellQuote(arp)}=1 ${shellQuote(delay)}=0`;
    return sysctls[arp] === '0' ? [networkFault('bridge', 'beside-ptp', { bridge, command })] : [];
  });
}

function checkSharedBridges({ cni, pools, sysctls }: Facts): readonly Finding[] {
  const bridgedNetworks = cni.networks.flatMap(({ bridge, pools: names }) => {
    const wholeSubnetPools = pools.filter((p) => names.includes(p.name) && p.subnet === 'pool');
    return bridge === undefined
      ? []
      : [{ bridge, shared: wholeSubnetPools.filter((p) => !p.routes) }];
  });
  return bridgedNetworks.flatMap(({ bridge, shared }) => {
    const { arp, delay } = bridgeSysctls(bridge);
    const ipv6Pools = shared.filter((pool) => familyOf(pool.prefix) === 6);
    const findings = ipv6Pools.map(({ name }) =>
      networkFault('bridge', 'ipv6', { bridge, pool: name }),
    );
    if (ipv6Pools.length === shared.length) return findings;
    const hasProxyDelay = !['0', ''].includes(sysctls[delay] ?? '');
    if (sysctls[arp] === '') {
      return [
        ...findings,
        skippedFinding(`the bridge ${bridge} is created with its first container`),
      ];
    }
    if (sysctls[arp] === '0') {
      const command = `sysctl -w ${shellQuote(arp)}=1${hasProxyDelay ? ` ${shellQuote(delay)}=0` : ''}`;
      return [...findings, networkFault('bridge', 'no-proxy', { bridge, command })];
    }
    if (hasProxyDelay) {
      const command = `sysctl -w ${shellQuote(delay)}=0`;
      return [...findings, networkFault('bridge', 'slow-proxy', { bridge, command })];
    }
    return [...findings, okFinding(`${bridge} answers ARP for containers of other hosts`)];
  });
}

/**
 * Checks that the firewall forwards container traffic. Docker sets the policy of FORWARD to DROP when it enables forwarding. One finding
 * for each routed pool and each chain that drops its packets.
 */
export function checkFirewall({ firewall, pools }: Facts): readonly Finding[] {
  const routed = pools.filter(({ routes }) => routes !== 'none');
  if (routed.length === 0) return [];
  if (firewall === undefined)
    return [skippedFinding('reading the firewall needs root, and iptables or nft')];
  const findings = routed.flatMap((pool) => firewall.flatMap((chain) => checkChain(chain, pool)));
  return findings.length > 0
    ? findings
    : [okFinding('the firewall forwards packets within the pools')];
}

function checkChain(chain: ForwardChain, { name, prefix: text }: Pool): readonly Finding[] {
  const prefix = prefixOf(text);
  const verdict = chain.families.includes(prefix.family)
    ? predictVerdict(chain, prefix)
    : 'accepted';
  if (verdict === 'accepted') return [];
  const blockingRule = verdict === 'dropped' ? findBlockingDropRule(chain, prefix) : undefined;
  if (blockingRule)
    return [networkFault('firewall', 'rule-drops', { ...blockingRule, pool: name })];
  const { program, label, policy } = chain;
  const where = `${label} of ${program}${policy === 'drop' ? ' (policy DROP)' : ''}`;
  const nftFamily = prefix.family === 4 ? 'ip' : 'ip6';
  const insertCommand =
    program === 'nft'
      ? `nft insert rule ${label} ${nftFamily} saddr ${text} ${nftFamily} daddr ${text} accept`
      : `${program} -I FORWARD -s ${text} -d ${text} -j ACCEPT`;
  const remedy = firewalldCommand(chain, text) ?? { command: insertCommand };
  const cause = verdict === 'dropped' ? 'drops' : 'may-drop';
  return [networkFault('firewall', cause, { chain: where, pool: name, ...remedy })];
}
