/** Limits a cluster's tunnel to the host addresses of its members. VXLAN authenticates nothing, so a forged source address still passes. */
import { isIP } from 'node:net';
import type { NftTable } from '../kernel/nftables.ts';
import { tunnelDevice, tunnelId } from './device.ts';

/** Returns the nftables table that lets only `hosts` send to the tunnel. It ignores packets with another VXLAN id. */
export function tunnelFilter(network: string, port: number, hosts: readonly string[]): NftTable {
  const match = `udp dport ${port} @th,96,24 ${tunnelId(network)}`;
  const accepts = Object.entries({ ip: 4, ip6: 6 }).flatMap(([ip, family]) => {
    const members = hosts.filter((host) => isIP(host) === family);
    return members.length === 0 ? [] : `${match} ${ip} saddr { ${members.join(', ')} } accept`;
  });
  const rules = [...accepts, `${match} drop`];
  return {
    name: tunnelDevice(network),
    chains: [{ name: 'input', hook: 'type filter hook input priority 0', rules }],
  };
}
