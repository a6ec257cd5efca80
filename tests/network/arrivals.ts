// Counts packets where they arrive, because a missing reply does not show which direction a firewall blocks.

import type { Namespace } from '../support/namespaces.ts';
import { shellIn } from '../support/subnets.ts';

/** Tells for each family whether a ping arrives in `at`. A ping that gets no reply counts too. */
export async function arrivals(
  from: Namespace,
  at: Namespace,
  pings: readonly string[],
): Promise<boolean[]> {
  await shellIn(
    at,
    `nft 'add table inet seen
    add chain inet seen pings { type filter hook prerouting priority -400; }
    add rule inet seen pings icmp type echo-request counter
    add rule inet seen pings icmpv6 type echo-request counter'`,
  );
  await Promise.all(pings.map((args) => shellIn(from, `ping -c 1 -W 1 ${args} || :`)));
  const counters = await shellIn(at, 'nft list table inet seen; nft delete table inet seen');
  return [...counters.matchAll(/packets (\d+)/g)].map(([, count]) => count !== '0');
}

/** Returns a command that prints how many echo requests of both families its network namespace has received or sent. */
export function countEchoes(direction: 'In' | 'Out' = 'In'): string {
  const program = `/^Icmp: In/ { for (i = 1; i <= NF; i++) if ($i == "${direction}Echos") at = i }
    /^Icmp: [0-9]/ { sum += $at } /^Icmp6${direction}Echos/ { sum += $2 } END { print sum }`;
  return `awk '${program}' /proc/net/snmp /proc/net/snmp6`;
}

/** Runs that command in a namespace. */
export async function echoesIn(at: Namespace, direction?: 'In' | 'Out'): Promise<number> {
  return Number(await shellIn(at, countEchoes(direction)));
}
