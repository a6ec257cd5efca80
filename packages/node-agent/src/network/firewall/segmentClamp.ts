/**
 * Lowers the segment size that containers offer for TCP connections to what the route carries. Containers have an MTU of 1500, so
 * behind a smaller uplink or the tunnel, a sender that receives no ICMP would repeat oversized packets until the connection times out.
 */
import type { Pool } from '@hedgerow/core/internal/pool';
import { familyOf } from '../../support/addresses.ts';
import { noRules, type RuleSection } from '../kernel/sections.ts';

const mssClampStatement = 'tcp option maxseg size set rt mtu';

/** Returns the rules that clamp the TCP segment size of containers in routed pools. */
export function mssClampRules(pools: readonly Pick<Pool, 'prefix' | 'routes'>[]): RuleSection {
  const rules = pools
    .filter(({ routes }) => routes !== 'none')
    .map(
      ({ prefix }) =>
        `${familyOf(prefix) === 4 ? 'ip' : 'ip6'} saddr ${prefix} ${mssClampStatement}`,
    );
  if (rules.length === 0) return noRules;
  const forward = ['tcp flags & (syn | rst) == syn jump handshakes'];
  return { hooks: { forward }, chains: [{ name: 'handshakes', rules }] };
}
