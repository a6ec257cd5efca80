/**
 * Lowers the segment size that containers offer for TCP connections to what the route carries. Containers have an MTU of 1500, so
 * behind a smaller uplink or the tunnel, a sender that receives no ICMP would repeat oversized packets until the connection times out.
 */
import type { Pool } from '@hedgerow/core/pool';
import { familyOf } from '../../../support/addresses.ts';
import type { NftTable } from '../kernel/nftables.ts';
import { tunnelDevice } from '../tunnel/device.ts';

const clamp = 'tcp option maxseg size set rt mtu';

/** Returns the nftables table that clamps the TCP segment size of containers. Without routed pools it is removed. */
export function clampTable(
  network: string,
  pools: readonly Pick<Pool, 'prefix' | 'routes'>[],
): NftTable {
  const rules = pools
    .filter(({ routes }) => routes !== 'none')
    .map(({ prefix }) => `${familyOf(prefix) === 4 ? 'ip' : 'ip6'} saddr ${prefix} ${clamp}`);
  const forward = {
    name: 'forward',
    hook: 'type filter hook forward priority -150',
    rules: ['tcp flags & (syn | rst) == syn goto handshakes'],
  };
  const chains = [{ name: 'handshakes', rules }, forward];
  return { name: `${tunnelDevice(network)}_mss`, chains: rules.length > 0 ? chains : [] };
}
