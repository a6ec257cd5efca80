/** Limits a cluster's tunnel to the host addresses of its members. VXLAN authenticates nothing, so a forged source address still passes. */
import { isIP } from 'node:net';
import type { RuleSection } from '../kernel/sections.ts';
import { tunnelId } from './device.ts';

/** Returns the nftables match for the outer packets of a cluster's tunnel. Other VXLAN ids may share the port. */
export function tunnelPacketMatch(network: string, port: number): string {
  return `udp dport ${port} @th,96,24 ${tunnelId(network)}`;
}

/**
 * Returns the rules that let only `hosts` send to the tunnel. It also covers forwarded packets, because
 * masquerading would give a container's packet this host's address, which the other members trust.
 */
export function tunnelFilter(network: string, port: number, hosts: readonly string[]): RuleSection {
  const memberRules = Object.entries({ ip: 4, ip6: 6 }).flatMap(([ip, family]) => {
    const familyHosts = hosts.filter((host) => isIP(host) === family);
    return familyHosts.length === 0 ? [] : `${ip} saddr { ${familyHosts.join(', ')} } return`;
  });
  const sendersChain = { name: 'tunnel_senders', rules: [...memberRules, 'drop'] };
  // These hooks follow destination NAT, which can turn any packet into one for the tunnel's port.
  const rules = [`${tunnelPacketMatch(network, port)} jump ${sendersChain.name}`];
  return { hooks: { input: rules, forward: rules }, chains: [sendersChain] };
}
