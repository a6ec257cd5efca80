/** Limits a cluster's tunnel to the host addresses of its members. VXLAN authenticates nothing, so a forged source address still passes. */
import { isIP } from 'node:net';
import { runNft } from './preserveSources.ts';
import { tunnelDevice, tunnelId } from './tunnel.ts';

/** Replaces the table in one transaction. It drops only packets with this cluster's VXLAN id. Resolves to the failure, if any. */
export async function writeFilter(
  network: string,
  port: number,
  hosts: readonly string[],
): Promise<string | undefined> {
  const table = `inet ${tunnelDevice(network)}`;
  const rule = `add rule ${table} input udp dport ${port} @th,96,24 ${tunnelId(network)}`;
  const accepts = Object.entries({ ip: 4, ip6: 6 }).flatMap(([ip, family]) => {
    // Each address is an argument of its own, because the kernel limits one argument to 128 KiB.
    const members = hosts.filter((host) => isIP(host) === family).map((host) => `${host},`);
    return members.length === 0 ? [] : [`${rule} ${ip} saddr {`, ...members, '} accept;'];
  });
  const { failure } = await runNft(
    `add table ${table}; delete table ${table}; add table ${table};`,
    `add chain ${table} input { type filter hook input priority 0; };`,
    ...accepts,
    `${rule} drop`,
  );
  return failure;
}
