/** The host's side of the network: without it containers have addresses and reach nobody. */

import { isIP } from 'node:net';
import { prefixOf } from '@hedgerow/core/address';
import type { Pool } from '@hedgerow/core/pool';
import { defaultExportTable } from '../../contract/routing.ts';
import type { Status } from '../../contract/status.ts';
import { forwardingSwitches } from '../../host/machine/forwarding.ts';
import { familyOf } from '../../support/addresses.ts';
import { plural, shellWord } from '../../support/text.ts';
import type { Facts } from './facts.ts';
import { type Finding, fine, problem, skipped, warning } from './findings.ts';
import { type ForwardChain, fateOf } from './firewall/chains.ts';

/** Whether a bridge answers for containers elsewhere, and how soon. */
export function bridgeSwitches(bridge: string): { readonly arp: string; readonly delay: string } {
  return {
    arp: `net.ipv4.conf.${bridge}.proxy_arp`,
    delay: `net.ipv4.neigh.${bridge}.proxy_delay`,
  };
}

/** Are the addresses of a pool somebody else's here? */
export function checkOverlaps({ overlaps, pools }: Facts): readonly Finding[] {
  if (overlaps.length > 0) return overlaps.map((text) => warning(text));
  if (pools.length === 0)
    return [skipped('skipped: the agent has not run since boot, so the pools are unknown')];
  return [fine('no pool overlaps another network of this host')];
}

/** Does this host forward packets of the pools' families? */
export function checkForwarding({ pools, switches }: Facts): readonly Finding[] {
  const routed = pools.filter(({ routes }) => routes !== 'none');
  const families = new Set(routed.map(({ prefix }) => familyOf(prefix)));
  if (families.size === 0) families.add(4);
  return [...families].sort().map((family) => {
    const name = forwardingSwitches[family];
    if (switches[name] !== '0') return fine(`${name} is on`);
    const todo = `sysctl -w ${name}=1, and to make it permanent: echo ${name}=1 >>/etc/sysctl.d/90-hedgerow.conf`;
    return problem(
      `this host does not forward IPv${family}: its containers cannot reach other hosts`,
      todo,
    );
  });
}

/** Do packets find the containers of other nodes? */
export function checkRoutes({ agent, config, routes, probes }: Facts): readonly Finding[] {
  if (routes.problem !== undefined) return [problem(routes.problem, 'install iproute2')];
  const others = agent.nodes?.filter(({ state, owned }) => state !== 'here' && owned.length > 0);
  const missing = agent.status?.waiting.filter(({ code }) => code.startsWith('route')) ?? [];
  const { status } = agent;
  const found = [
    ...missing.map(({ message }) => problem(message)),
    ...judgeFilter(agent),
    ...(status ? probes.flatMap((probe) => judgeProbe(status, probe)) : []),
  ];
  if (found.length > 0) return found;
  if (others?.length !== 0 && ((status?.routes ?? config.routes) !== 'none' || routes.count > 0)) {
    const why = 'a probe needs this agent, and a connected member with a tunnel or a container';
    return [skipped(`${plural(routes.count, 'route')} to other nodes, not probed: ${why}`)];
  }
  if (others === undefined)
    return [skipped('skipped: the space of other nodes is known only while the agent runs')];
  if (others.length === 0) return [fine('no other node has containers')];
  const todo =
    config.routes !== 'none'
      ? `restart the agent: the configuration has routes: ${config.routes}, but the agent was started without it`
      : 'start the agents with --routes host-gw (on one link) or --routes vxlan, unless your own network routes the pools';
  return [warning('this host has no routes to the containers of other nodes', todo)];
}

/** The rule that limits the tunnel to members, where the agent cannot write its own. */
function judgeFilter({ status, nodes = [] }: Facts['agent']): Finding[] {
  if (status?.tunnel?.warning === undefined) return [];
  const barred = new Set(
    status.peers.flatMap((peer) => (peer.gone || peer.revoked ? peer.member : [])),
  );
  const hosts = nodes.flatMap(({ member, nodeAddresses = [] }) =>
    barred.has(member) ? [] : nodeAddresses,
  );
  const family = hosts.some((host) => isIP(host) === 4) ? 4 : 6;
  const rule = `${family === 4 ? 'iptables' : 'ip6tables'} -I INPUT -p udp --dport ${status.tunnel.port}`;
  const members = hosts.filter((host) => isIP(host) === family).join();
  const todo = `run this at each boot and when members change: ${rule} -j DROP && ${rule} -s ${members} -j ACCEPT`;
  return [warning(status.tunnel.warning, todo)];
}

/** One finding for each address family in which the member has a live address. */
function judgeProbe({ routes, tunnel }: Status, probe: Facts['probes'][number]): Finding[] {
  const { name, addresses, answered } = probe;
  const way = (mode: string, port?: number): string =>
    port ? `${mode} on UDP port ${port}` : mode;
  const own = way(routes, tunnel?.port);
  if (probe.port !== tunnel?.port) {
    const message = `${name} has routes: ${way(probe.mode, probe.port)}, but this node has ${own}`;
    return [problem(message, 'give all agents the same routes and tunnel-port, and restart them')];
  }
  let todo = 'use routes: vxlan if the network between the hosts drops pool addresses';
  if (tunnel) todo = `allow UDP port ${tunnel.port} between the hosts, in both directions`;
  if (routes === 'export')
    todo = `check on both hosts that BIRD or FRR runs, announces kernel table ${defaultExportTable} (or your export-table), and installs the routes that it learns`;
  return [...Map.groupBy(addresses, isIP).values()].map((tried) => {
    const reached = tried.find((address) => answered.includes(address));
    if (reached !== undefined) return fine(`${reached} on ${name} answers through ${own}`);
    const message = `no answer from ${tried.join(', ')} on ${name} through ${own}`;
    return problem(message, `run hedgerow doctor on ${name}, and ${todo}`);
  });
}

/** On a bridge containers take those of other nodes for neighbours: somebody must answer for them. */
export function checkBridges({ cni, pools, switches }: Facts): readonly Finding[] {
  const bridged = cni.networks.flatMap(({ bridge, pools: names }) => {
    const shared = pools.filter((p) => names.includes(p.name) && p.subnet === 'pool');
    return bridge === undefined ? [] : [{ bridge, shared: shared.filter((p) => !p.routes) }];
  });
  return bridged.flatMap(({ bridge, shared }) => {
    const { arp, delay } = bridgeSwitches(bridge);
    const six = shared.filter((pool) => familyOf(pool.prefix) === 6);
    const findings = six.map(({ name }) =>
      warning(
        `containers on ${bridge} cannot reach those of other nodes in pool ${name}: IPv6 has no proxy_arp`,
        'use the ptp plugin for this network',
      ),
    );
    if (six.length === shared.length) return findings;
    const isSlow = !['0', ''].includes(switches[delay] ?? '');
    if (switches[arp] === '') {
      return [...findings, skipped(`the bridge ${bridge} is created with its first container`)];
    }
    if (switches[arp] === '0') {
      const message = `containers on ${bridge} cannot reach those of other nodes`;
      return [
        ...findings,
        problem(message, `sysctl -w ${shellWord(arp)}=1${isSlow ? ` ${shellWord(delay)}=0` : ''}`),
      ];
    }
    if (isSlow) {
      const message = `the first packet from ${bridge} to each container of another node waits up to 0.8 s`;
      return [...findings, warning(message, `sysctl -w ${shellWord(delay)}=0`)];
    }
    return [...findings, fine(`${bridge} answers ARP for containers of other nodes`)];
  });
}

/**
 * Does the firewall forward packets between containers? Docker sets the policy of FORWARD to DROP when it enables forwarding. One finding
 * for each routed pool and each chain that drops its packets.
 */
export function checkFirewall({ firewall, pools }: Facts): readonly Finding[] {
  const routed = pools.filter(({ routes }) => routes !== 'none');
  if (routed.length === 0) return [];
  if (firewall === undefined)
    return [skipped('skipped: reading the firewall needs root, and iptables or nft')];
  const findings = routed.flatMap((pool) => firewall.flatMap((chain) => judgeChain(chain, pool)));
  return findings.length > 0 ? findings : [fine('the firewall forwards packets within the pools')];
}

function judgeChain(chain: ForwardChain, { name, prefix: text }: Pool): readonly Finding[] {
  const prefix = prefixOf(text);
  const fate = chain.families.includes(prefix.family) ? fateOf(chain, prefix) : 'accepted';
  if (fate === 'accepted') return [];
  const { program, label, policy } = chain;
  const where = `the chain ${label} of ${program}${policy === 'drop' ? ' (policy DROP)' : ''}`;
  const drops = `${where} drops packets of pool ${name}`;
  const ip = prefix.family === 4 ? 'ip' : 'ip6';
  const command =
    program === 'nft'
      ? `nft insert rule ${label} ${ip} saddr ${text} ${ip} daddr ${text} accept`
      : `${program} -I FORWARD -s ${text} -d ${text} -j ACCEPT`;
  const todo = `run this now and at each boot: ${command}`;
  if (fate === 'dropped')
    return [problem(`${drops}: its containers cannot reach those of other nodes`, todo)];
  const unless = 'unless a rule for certain interfaces, ports or addresses accepts them';
  return [warning(`${drops} ${unless}`, `if containers cannot reach other nodes, ${todo}`)];
}
