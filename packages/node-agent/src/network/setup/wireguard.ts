/** Finds out whether this host can run the encrypted tunnel. */
import type { Host } from '../../cli/system/host.ts';
import { installAdvice } from '../../cli/system/packages.ts';
import { missingModules, moduleText, wireguardTrial } from '../doctor/kernelModules.ts';

const firewalldFile = '/etc/firewalld/firewalld.conf';

/** Returns what the host lacks for `routes: wireguard`, with the remedy, as a sentence. It loads the kernel module. */
export async function wireguardObstacle(host: Host): Promise<string | undefined> {
  const [missing] = await missingModules(host, [wireguardTrial]);
  if (missing !== undefined) return moduleText(missing);
  if (!host.isInstalled('wg'))
    return `The encrypted tunnel needs the program wg: ${installAdvice(host, ['wg'])}.`;
  if (!host.exists('/proc/net/if_inet6'))
    return 'The encrypted tunnel uses IPv6 internally, and this kernel runs without it: remove ipv6.disable=1 from its command line, and reboot.';
  if (await hasStrictForwardPorts(host))
    return `With StrictForwardPorts=yes, firewalld rejects the encrypted tunnel's packets: set it to no in ${firewalldFile}, which also opens the ports that containers publish, and run "firewall-cmd --reload".`;
  return undefined;
}

async function hasStrictForwardPorts(host: Host): Promise<boolean> {
  if (!/^\s*StrictForwardPorts\s*=\s*(yes|true)/im.test(host.read(firewalldFile))) return false;
  return (await host.exec('firewall-cmd', '--state')).ok;
}
