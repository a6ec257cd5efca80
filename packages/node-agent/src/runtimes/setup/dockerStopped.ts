/** Finds the references to removed networks that keep Docker from starting its stopped containers. Changes nothing. */
import { ok, type Result } from '@hedgerow/core';
import type { Host } from '../../cli/system/host.ts';

/** Marks the placeholder networks of `up`. See `dockerReconnect.ts`. */
export const placeholderNetworkLabel = 'hedgerow.placeholder';

/** A stopped container, and the removed networks that it refers to. */
export interface StoppedContainer {
  readonly id: string;
  readonly name: string;
  /** Its networks that use Hedgerow's driver. */
  readonly networks: readonly string[];
  /** Those of `networks` that were created again, and that the container still knows by their former id. */
  readonly staleNetworks: readonly string[];
  /** Its network mode, if that is the former id of one of `networks`, and has no placeholder. */
  readonly staleNetworkMode: string | undefined;
  /** Its networks that no longer exist. Docker does not record which driver they used. */
  readonly removed: readonly string[];
}

interface ContainerScan {
  readonly stopped: readonly StoppedContainer[];
  /** The names of the placeholders that no container needs any more. */
  readonly unusedPlaceholders: readonly string[];
}

interface Network {
  readonly Id: string;
  readonly Name: string;
  readonly IPAM?: { readonly Driver?: string };
  readonly Labels?: Readonly<Record<string, string>> | null;
}

interface Container {
  readonly Id: string;
  readonly Names?: readonly string[] | null;
  readonly State: string;
  readonly HostConfig?: { readonly NetworkMode?: string };
  readonly NetworkSettings?: {
    readonly Networks?: Readonly<Record<string, { readonly NetworkID?: string } | null>> | null;
  } | null;
}

/** Compares Docker's containers with its networks. Code: `engine`. */
export async function scanContainers(host: Host): Promise<Result<ContainerScan>> {
  const networks = await host.callDocker<readonly Network[]>('/networks');
  if (!networks.ok) return networks;
  const containers = await host.callDocker<readonly Container[]>('/containers/json?all=1');
  if (!containers.ok) return containers;
  const modes = new Set(containers.value.map(({ HostConfig }) => HostConfig?.NetworkMode));
  return ok({
    stopped: containers.value
      .filter(({ State }) => ['exited', 'created'].includes(State))
      .map((container) => toStoppedContainer(container, networks.value)),
    unusedPlaceholders: networks.value
      .filter(({ Name, Labels }) => Labels?.[placeholderNetworkLabel] && !modes.has(Name))
      .map(({ Name }) => Name),
  });
}

/** True if the container cannot start until `up` reconnects it. */
export function isDisconnected({ staleNetworks, staleNetworkMode }: StoppedContainer): boolean {
  return staleNetworks.length > 0 || staleNetworkMode !== undefined;
}

function toStoppedContainer(container: Container, all: readonly Network[]): StoppedContainer {
  const endpoints = container.NetworkSettings?.Networks ?? {};
  const names = Object.keys(endpoints);
  const hasId = (id: string): boolean => all.some(({ Id }) => Id === id);
  const networkByName = (name: string): Network | undefined =>
    all.find(({ Name }) => Name === name);
  const networks = names.filter((name) => networkByName(name)?.IPAM?.Driver === 'hedgerow');
  const mode = container.HostConfig?.NetworkMode ?? '';
  const isModeMissing = isNetworkId(mode) && !hasId(mode) && !networkByName(mode);
  const isOtherDriver = names.some(
    (name) => !networks.includes(name) && endpoints[name]?.NetworkID === mode,
  );
  return {
    id: container.Id,
    name: container.Names?.[0]?.split('/').at(-1) ?? container.Id,
    networks,
    staleNetworks: networks.filter((name) => {
      // An endpoint that has never started has no id yet, and finds its network by name.
      const storedNetworkId = endpoints[name]?.NetworkID;
      return storedNetworkId && !hasId(storedNetworkId);
    }),
    staleNetworkMode: isModeMissing && networks.length > 0 && !isOtherDriver ? mode : undefined,
    removed: names.filter((name) => !networkByName(name) && !isNetworkId(name)),
  };
}

function isNetworkId(text: string): boolean {
  return /^[0-9a-f]{64}$/.test(text);
}
