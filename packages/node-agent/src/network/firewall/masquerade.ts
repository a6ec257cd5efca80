/**
 * Masquerades the outbound traffic of pools. For IPv6, ip6tables only marks the packet, and an nftables table does the
 * rest. If both families used the target MASQUERADE, `nft list ruleset` would print the second in a form that nft cannot
 * load. The decision stays in ip6tables, so that the user's rules there can exempt traffic.
 */
import { tunnelDeviceName } from '../../containers/networks/localNetwork.ts';
import { familyOf } from '../../support/addresses.ts';
import type { NftTable } from '../kernel/nftables.ts';

/** The standard plugin portmap uses this bit with the same meaning. */
const masqueradeMark = '0x2000';

/** The iptables target that masquerades a connection, by family. */
export const masqueradeTarget: Readonly<Record<4 | 6, string>> = {
  4: '-j MASQUERADE',
  6: `-j MARK --or-mark ${masqueradeMark}`,
};

/** Returns the nftables table that masquerades the marked packets of IPv6 pools. Without such pools it is removed. */
export function masqueradeTable(network: string, pools: readonly string[]): NftTable {
  const matchAndClearMark = `meta mark & ${masqueradeMark} == ${masqueradeMark} meta mark set meta mark ^ ${masqueradeMark}`;
  const rules = pools
    .filter((pool) => familyOf(pool) === 6)
    .map((pool) => `ip6 saddr ${pool} ${matchAndClearMark} masquerade`);
  const chain = { name: 'outbound', hook: 'type nat hook postrouting priority 101', rules };
  return { name: `${tunnelDeviceName(network)}_nat`, chains: rules.length > 0 ? [chain] : [] };
}
