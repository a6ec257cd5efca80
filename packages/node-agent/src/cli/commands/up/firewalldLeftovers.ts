/** Removes what stays on a firewalld host after the agent's policy and zone are deleted. */
import { bridgeName, tunnelDevice } from '../../../host/routes/index.ts';
import type { Host } from '../../system/host.ts';

/** Docker writes these rules for a bridge. Any other rule that names the bridge is the user's. */
const dockerRules: readonly string[] = [
  `FORWARD -o ${bridgeName} -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT`,
  `FORWARD -o ${bridgeName} -j DOCKER`,
  `FORWARD -i ${bridgeName} ! -o ${bridgeName} -j ACCEPT`,
  `FORWARD -i ${bridgeName} -o ${bridgeName} -j ACCEPT`,
];

/** Removes firewalld's backups of the cluster's policy and zone, and Docker's rules for the removed bridge. */
export async function removeFirewalldLeftovers(host: Host, cluster: string): Promise<void> {
  if (!host.isInstalled('firewall-cmd')) return;
  const device = tunnelDevice(cluster);
  for (const name of [`zones/${device}`, `policies/${device}-out`]) {
    const backup = `/etc/firewalld/${name}.xml.old`;
    if (host.exists(backup)) host.remove(backup);
  }
  const hasBridge = host.read('/proc/self/net/dev').includes(`${bridgeName}:`);
  if (!hasBridge) await removeDockerRules(host);
}

/**
 * Docker restores the rules of a removed network when firewalld reloads. The network cannot be removed after the reload
 * instead, because it must release its addresses before the node leaves. A failure only warns, since the rules match
 * no packet without the bridge.
 */
async function removeDockerRules(host: Host): Promise<void> {
  const run = async (program: string, ...args: string[]): Promise<void> => {
    const ran = await host.exec(program, ...args);
    if (!ran.ok)
      host.tell(`warning: a rule of Docker for ${bridgeName} remains: ${ran.error.message}`);
  };
  const zone = await host.exec('firewall-cmd', `--get-zone-of-interface=${bridgeName}`);
  if (zone.ok && zone.value.trim() === 'docker')
    await run('firewall-cmd', '--zone=docker', `--remove-interface=${bridgeName}`);
  const saved = await host.exec('iptables-save');
  const lines = saved.ok ? saved.value.split('\n') : [];
  for (const rule of dockerRules)
    if (lines.includes(`-A ${rule}`)) await run('iptables', '-w', '-D', ...rule.split(' '));
}
