/** Removes what stays on a firewalld host after the agent's policy and zone are deleted. */

import type { Host } from '../../cli/system/host.ts';
import { tunnelDeviceName } from '../../containers/networks/localNetwork.ts';

/** Removes firewalld's backups of the cluster's policy and zone. */
export function removeFirewalldLeftovers(host: Host, cluster: string): void {
  if (!host.isInstalled('firewall-cmd')) return;
  const device = tunnelDeviceName(cluster);
  for (const name of [`zones/${device}`, `policies/${device}-out`]) {
    const backup = `/etc/firewalld/${name}.xml.old`;
    if (host.exists(backup)) host.remove(backup);
  }
}
