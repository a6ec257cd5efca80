/**
 * Reconnects stopped Docker containers to a network that was removed and created again, as after a prune. Docker stores
 * the network's id with each container, and then fails to start it with "network not found".
 *
 * Compose before 2.30 also makes the id of an external network the container's network mode, which no request can change.
 * Docker 24 and later start the container only if the mode matches a network, by id or by name. A placeholder provides
 * that match: a config-only network whose name is the former id. It has no device and no addresses, and survives a prune.
 */
import { ok, type Result } from '@hedgerow/core';
import type { Host } from '../../cli/system/host.ts';
import { formatList } from '../../support/text.ts';
import {
  isDisconnected,
  placeholderNetworkLabel,
  type StoppedContainer,
  scanContainers,
} from './dockerStopped.ts';

interface InspectedContainer {
  /** `MacAddress` is the address that the user chose for the network `NetworkMode`. */
  readonly Config: { readonly MacAddress?: string };
  readonly HostConfig: { readonly NetworkMode: string };
  readonly NetworkSettings: { readonly Networks: Readonly<Record<string, Endpoint>> };
}

type Endpoint = Readonly<Record<string, unknown>>;

/** The fields of an endpoint that the user sets. Docker fills in the others at each start. */
const userSetEndpointFields = ['Aliases', 'IPAMConfig', 'Links', 'DriverOpts', 'GwPriority'];

/** Reconnects all such containers, and leaves them stopped. A failure is only a warning, because the network works. */
export async function reconnectContainers(host: Host): Promise<void> {
  const found = await scanContainers(host);
  if (!found.ok) {
    host.notify(`warning: cannot check Docker's stopped containers: ${found.error.message}`);
    return;
  }
  const placeholders = new Set<string>();
  for (const container of found.value.stopped.filter(isDisconnected)) {
    const { name, staleNetworks, networks } = container;
    const targets = staleNetworks.length > 0 ? staleNetworks : networks;
    const description = `the stopped container ${name} to the network${targets.length > 1 ? 's' : ''} ${formatList(targets)}`;
    const repairResult = await repairContainer(host, container, placeholders);
    host.notify(
      repairResult.ok
        ? `note: reconnected ${description}`
        : `warning: cannot reconnect ${description}: ${repairResult.error.message}. Create the container again`,
    );
  }
  for (const name of found.value.unusedPlaceholders) {
    const removed = await host.exec('docker', 'network', 'rm', name);
    if (!removed.ok)
      host.notify(`warning: cannot remove the unused network ${name}: ${removed.error.message}`);
  }
}

/** `placeholders` collects those that this run has created, because containers share them. */
async function repairContainer(
  host: Host,
  container: StoppedContainer,
  placeholders: Set<string>,
): Promise<Result<unknown>> {
  for (const network of container.staleNetworks) {
    const done = await reconnectToNetwork(host, container, network);
    if (!done.ok) return done;
  }
  const { staleNetworkMode } = container;
  if (staleNetworkMode === undefined || placeholders.has(staleNetworkMode)) return ok(undefined);
  const created = await host.callDocker('/networks/create', {
    Name: staleNetworkMode,
    ConfigOnly: true,
    Labels: { [placeholderNetworkLabel]: 'true' },
  });
  if (!created.ok) return created;
  placeholders.add(staleNetworkMode);
  host.notify(
    `note: created the empty Docker network ${staleNetworkMode}. Keep it: containers that refer to this former id need it to start`,
  );
  return created;
}

async function reconnectToNetwork(
  host: Host,
  { id, name }: StoppedContainer,
  network: string,
): Promise<Result<void>> {
  const daemon = await host.callDocker<{ Version: string }>('/version');
  if (!daemon.ok) return daemon;
  const major = Number.parseInt(daemon.value.Version, 10);
  // API 1.52 no longer shows the chosen MAC address of a stopped container.
  const path = `${major >= 29 ? '/v1.51' : ''}/containers/${id}/json`;
  const inspectedBefore = await host.callDocker<InspectedContainer>(path);
  if (!inspectedBefore.ok) return inspectedBefore;
  const { Config, HostConfig, NetworkSettings } = inspectedBefore.value;
  const endpoint = NetworkSettings.Networks[network] ?? {};
  const mac = HostConfig.NetworkMode === network ? Config.MacAddress : undefined;
  const settings = Object.fromEntries(
    userSetEndpointFields.map((field) => [field, endpoint[field]]),
  );
  // Do not disconnect first. Docker replaces the stale endpoint in one step, so an interruption loses nothing.
  const connected = await host.callDocker(`/networks/${network}/connect`, {
    Container: id,
    EndpointConfig: { ...settings, ...(mac && { MacAddress: mac }) },
  });
  if (!connected.ok) return connected;
  if (mac && (await hasLostMac(host, major, path)))
    host.notify(
      `warning: Docker ${major} drops the MAC address ${mac} of ${name} when it reconnects it. If the container needs that address, create it again`,
    );
  return ok(undefined);
}

/** Docker 24 and older store the MAC address outside the endpoint. Docker 25 to 28 drop it, but may still show it. */
async function hasLostMac(host: Host, major: number, path: string): Promise<boolean> {
  if (major < 29) return major >= 25;
  const inspectedAfter = await host.callDocker<InspectedContainer>(path);
  return inspectedAfter.ok && !inspectedAfter.value.Config.MacAddress;
}
