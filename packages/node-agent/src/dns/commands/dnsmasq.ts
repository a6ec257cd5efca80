/** Knows how dnsmasq is started, and what a host needs to serve the names of containers. */
import { dnsDomain, dnsHostsPath } from '@hedgerow/core/internal/claims';
import type { Host } from '../../cli/system/host.ts';
import { installAdvice } from '../../cli/system/packages.ts';
import { dnsPort, dnsRules, nftArguments, tableFromSections } from '../../network/index.ts';

/** Returns arguments with which dnsmasq serves only the agent's files, forwards nothing, and gives up root. */
export function dnsmasqArguments(runDir: string): readonly string[] {
  return [
    '--keep-in-foreground',
    '--conf-file=/dev/null',
    '--pid-file=',
    '--log-facility=-',
    '--user=nobody',
    `--port=${dnsPort}`,
    '--no-resolv',
    '--no-hosts',
    `--local=/${dnsDomain}/`,
    `--hostsdir=${dnsHostsPath(runDir)}`,
  ];
}

/** Says why this host's dnsmasq is unusable, and what to do. Older versions may keep serving a removed name. */
export async function dnsmasqObstacle(host: Host): Promise<string | undefined> {
  if (!host.isInstalled('dnsmasq'))
    return `dnsmasq is not installed: ${installAdvice(host, ['dnsmasq'])}`;
  const printed = await host.exec('dnsmasq', '--version');
  if (!printed.ok) return `${printed.error.message}: reinstall dnsmasq`;
  const [version = 'unknown', major, minor] = /(\d+)\.(\d+)/.exec(printed.value) ?? [];
  if (Number(major) > 2 || (major === '2' && Number(minor) >= 90)) return undefined;
  return `the version of dnsmasq is ${version}: install 2.90 or later`;
}

/**
 * Says why this host cannot serve the DNS names of containers, and what to do. It tests the necessary firewall rules in
 * an empty network namespace.
 */
export async function dnsObstacle(host: Host): Promise<string | undefined> {
  const obstacle = await dnsmasqObstacle(host);
  if (obstacle !== undefined) return obstacle;
  const nftTrial = await host.exec(
    'unshare',
    '--net',
    'nft',
    ...nftArguments(tableFromSections('trial', [dnsRules([])])),
  );
  if (nftTrial.ok) return undefined;
  return `nft refuses rules that need Linux 5.2 with the modules nft_ct, nft_chain_nat and nft_redir: ${installAdvice(host, ['kernel-modules'])}`;
}
