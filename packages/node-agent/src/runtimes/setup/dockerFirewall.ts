/**
 * Adapts Hedgerow's Docker network to Docker's nftables backend. That backend drops packets for unpublished ports, even
 * from a trusted interface, and no other nftables table can override the drop. `up` therefore creates the network with
 * that filter off, and the agent's rules protect the bridge.
 */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { Host } from '../../cli/system/host.ts';

const gatewayModeOption = 'gateway_mode_ipv4';
const unfilteredMode = 'nat-unprotected';

/** Returns the bridge options that the daemon's firewall backend needs. */
export async function backendOptions(host: Host): Promise<readonly string[]> {
  return (await usesNftables(host)) ? [`${gatewayModeOption}=${unfilteredMode}`] : [];
}

/** Returns the option that a bridge network with these options lacks for the daemon's firewall backend, if any. */
export async function missingBackendOption(
  host: Host,
  options: Readonly<Record<string, string>> = {},
): Promise<string | undefined> {
  const key = `com.docker.network.bridge.${gatewayModeOption}`;
  if (options[key] === unfilteredMode || !(await usesNftables(host))) return undefined;
  return `${key}=${unfilteredMode}`;
}

/**
 * Refuses an existing Docker network that lacks the option which Docker's nftables backend needs, if that backend is in
 * use. Docker cannot add the option to an existing network. Code: `install`.
 */
export async function checkNetworkFitsBackend(
  host: Host,
  { Name, Options }: { readonly Name: string; readonly Options?: Readonly<Record<string, string>> },
): Promise<Result<void>> {
  if ((await missingBackendOption(host, Options)) === undefined) return ok(undefined);
  return refuse(
    'install',
    `Docker's nftables backend drops packets from other hosts to the network ${Name}, which lacks ${gatewayModeOption}=${unfilteredMode}. Remove its containers, run "docker network rm ${Name}", and repeat "hedgerow up".`,
  );
}

/**
 * True if Docker uses its nftables backend. A client older than 28 cannot report that, so this then looks for Docker's
 * nftables table.
 */
async function usesNftables(host: Host): Promise<boolean> {
  const backend = await host.exec('docker', 'info', '--format={{.FirewallBackend.Driver}}');
  if (backend.ok) return backend.value.startsWith('nftables');
  return (await host.exec('nft', 'list', 'table', 'ip', 'docker-bridges')).ok;
}
