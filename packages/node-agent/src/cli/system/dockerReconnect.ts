/**
 * Reconnects stopped Docker containers to a network that was removed and created again, as after a prune. Docker stores
 * the network's id with each container, and then fails to start it with "network not found".
 */
import { ok, type Result } from '@hedgerow/core';
import type { Host } from './host.ts';

/** A stopped container that refers to a removed network, whose name a network of Hedgerow has now. */
export interface Disconnected {
  readonly id: string;
  readonly name: string;
  readonly network: string;
}

interface Listed {
  readonly Id: string;
  readonly Names?: readonly string[] | null;
  readonly State: string;
  readonly NetworkSettings?: {
    readonly Networks?: Readonly<Record<string, { readonly NetworkID?: string } | null>> | null;
  } | null;
}

interface Inspected {
  /** `MacAddress` is the address that the user chose for the network `NetworkMode`. */
  readonly Config: { readonly MacAddress?: string };
  readonly HostConfig: { readonly NetworkMode: string };
  readonly NetworkSettings: { readonly Networks: Readonly<Record<string, Endpoint>> };
}

type Endpoint = Readonly<Record<string, unknown>>;

/** The fields of an endpoint that the user sets. Docker fills in the others at each start. */
const userFields = ['Aliases', 'IPAMConfig', 'Links', 'DriverOpts', 'GwPriority'];

/** Lists the stopped containers that Docker cannot start on a network of Hedgerow. Code: `engine`. */
export async function findDisconnected(host: Host): Promise<Result<readonly Disconnected[]>> {
  const networks =
    await host.callDocker<readonly { Id: string; Name: string; IPAM?: { Driver?: string } }[]>(
      '/networks',
    );
  if (!networks.ok) return networks;
  const containers = await host.callDocker<readonly Listed[]>('/containers/json?all=1');
  if (!containers.ok) return containers;
  const own = networks.value.filter(({ IPAM }) => IPAM?.Driver === 'hedgerow');
  const stopped = containers.value.filter(({ State }) => ['exited', 'created'].includes(State));
  return ok(
    stopped.flatMap(({ Id: id, Names, NetworkSettings }) =>
      own.flatMap(({ Name: network }) => {
        // A container that has never started has no id yet, and finds its network by name.
        const stored = NetworkSettings?.Networks?.[network]?.NetworkID;
        if (!stored || networks.value.some(({ Id }) => Id === stored)) return [];
        return { id, name: Names?.[0]?.split('/').at(-1) ?? id, network };
      }),
    ),
  );
}

/** Reconnects all such containers, and leaves them stopped. A failure is only a warning, because the network works. */
export async function reconnectContainers(host: Host): Promise<void> {
  const found = await findDisconnected(host);
  if (!found.ok) {
    host.tell(`warning: cannot check Docker's stopped containers: ${found.error.message}`);
    return;
  }
  for (const container of found.value) {
    const { name, network } = container;
    const done = await reconnect(host, container);
    host.tell(
      done.ok
        ? `note: reconnected the stopped container ${name} to the network ${network}`
        : `warning: cannot reconnect the stopped container ${name} to the network ${network}: ${done.error.message}. Create the container again`,
    );
  }
}

async function reconnect(host: Host, { id, name, network }: Disconnected): Promise<Result<void>> {
  const daemon = await host.callDocker<{ Version: string }>('/version');
  if (!daemon.ok) return daemon;
  const major = Number.parseInt(daemon.value.Version, 10);
  // API 1.52 no longer shows the chosen MAC address of a stopped container.
  const path = `${major >= 29 ? '/v1.51' : ''}/containers/${id}/json`;
  const before = await host.callDocker<Inspected>(path);
  if (!before.ok) return before;
  const { Config, HostConfig, NetworkSettings } = before.value;
  const endpoint = NetworkSettings.Networks[network] ?? {};
  const mac = HostConfig.NetworkMode === network ? Config.MacAddress : undefined;
  const settings = Object.fromEntries(userFields.map((field) => [field, endpoint[field]]));
  // Do not disconnect first. Docker replaces the stale endpoint in one step, so an interruption loses nothing.
  const connected = await host.callDocker(`/networks/${network}/connect`, {
    Container: id,
    EndpointConfig: { ...settings, ...(mac && { MacAddress: mac }) },
  });
  if (!connected.ok) return connected;
  if (mac && (await hasLostMac(host, major, path)))
    host.tell(
      `warning: Docker ${major} drops the MAC address ${mac} of ${name} when it reconnects it. If the container needs that address, create it again`,
    );
  return ok(undefined);
}

/** Docker 24 and older store the MAC address outside the endpoint. Docker 25 to 28 drop it, but may still show it. */
async function hasLostMac(host: Host, major: number, path: string): Promise<boolean> {
  if (major < 29) return major >= 25;
  const after = await host.callDocker<Inspected>(path);
  return after.ok && !after.value.Config.MacAddress;
}
