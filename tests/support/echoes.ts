// Reads the kernel's counters of pings, which need no firewall rule.

import type { Namespace } from './namespaces.ts';
import { shellIn } from './subnets.ts';

/** Returns a command that prints how many echo requests of both families its network namespace has received or sent. */
export function echoCountCommand(direction: 'In' | 'Out' = 'In'): string {
  const program = `/^Icmp: In/ { for (i = 1; i <= NF; i++) if ($i == "${direction}Echos") at = i }
    /^Icmp: [0-9]/ { sum += $at } /^Icmp6${direction}Echos/ { sum += $2 } END { print sum }`;
  return `awk '${program}' /proc/net/snmp /proc/net/snmp6`;
}

/** Runs that command in a namespace. */
export async function readEchoCount(
  namespace: Namespace,
  direction?: 'In' | 'Out',
): Promise<number> {
  return Number(await shellIn(namespace, echoCountCommand(direction)));
}
