/** Limits a cluster's tunnel to the host addresses of its members. VXLAN authenticates nothing, so a forged source address still passes. */
import { isIP } from 'node:net';
import type { NftTable } from '../kernel/nftables.ts';
import { tunnelDevice, tunnelId } from './device.ts';

/** Returns the nftables match for the outer packets of a cluster's tunnel. Other VXLAN ids may share the port. */
export function tunnelPackets(network: string, port: number): string {
  return `udp dport ${port} @th,96,24 ${tunnelId(network)}`;
}

/**
 * Returns the nftables table that lets only `hosts` send to the tunnel. It also covers forwarded packets, because
 * masquerading would give a container's packet this host's address, which the other members trust.
 */
export function tunnelFilter(network: string, port: number, hosts: readonly string[]): NftTable {
  const match = tunnelPackets(network, port);
  const accepts = Object.entries({ ip: 4, ip6: 6 }).flatMap(([ip, family]) => {
    const members = hosts.filter((host) => isIP(host) === family);
    return members.length === 0 ? [] : `${match} ${ip} saddr { ${members.join(', ')} } accept`;
  });
  const rules = [...accepts, `${match} drop`];
  return {
    name: tunnelDevice(network),
    chains: ['input', 'forward'].map((name) => ({
      name,
      hook: `type filter hook ${name} priority 0`,
      rules,
    })),
  };
}
