// Counts packets where they arrive, because a missing reply does not show which direction a firewall blocks.

import type { Namespace } from '../support/namespaces.ts';
import { shellIn } from '../support/subnets.ts';

/** Tells for each family whether a ping arrives in `target`. A ping that gets no reply counts too. */
export async function pingsArrive(
  from: Namespace,
  target: Namespace,
  pings: readonly string[],
): Promise<boolean[]> {
  await shellIn(
    target,
    `nft 'add table inet seen
    add chain inet seen pings { type filter hook prerouting priority -400; }
    add rule inet seen pings icmp type echo-request counter
    add rule inet seen pings icmpv6 type echo-request counter'`,
  );
  await Promise.all(pings.map((args) => shellIn(from, `ping -c 1 -W 1 ${args} || :`)));
  const counters = await shellIn(target, 'nft list table inet seen; nft delete table inet seen');
  return [...counters.matchAll(/packets (\d+)/g)].map(([, count]) => count !== '0');
}
