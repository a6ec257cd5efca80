/**
 * Finds the Podman containers for which a plain name, such as `db`, has two meanings. Podman answers from the client's
 * own networks, but while the container there is stopped, the client's search list leads on to our domain.
 */
import { dnsDomain } from '@hedgerow/core/internal/claims';
import { listDirectory, textOrEmpty } from '../support/files.ts';
import { noProject } from './names.ts';
import type { ClusterDnsContext } from './plainNames.ts';

/** One address of a container on our networks that may be Podman's. */
export interface AttachedContainer {
  readonly id: string;
  readonly name: string;
  readonly project: string;
  readonly address: string;
  /** Its Compose service, if that depends on others. */
  readonly compose?: { readonly service: string; readonly dependsOn: readonly string[] };
}

/** A container on a network of Podman's own. */
interface NeighbourContainer {
  readonly container: string;
  /** Its addresses on our networks. */
  readonly addresses: readonly string[];
}

/** A container on our network that searches our domain, and is on a network of Podman's too or depends on other services. */
export interface PodmanClient extends AttachedContainer {
  /** The other containers on its own networks, by each of their names. */
  readonly neighbours: ReadonlyMap<string, NeighbourContainer>;
}

/** The running containers of one network, each as its name followed by its aliases. */
type NetworkContainerNames = readonly (readonly string[])[];

/** The most names to remember for one client, beside which any number of containers may come and go. */
const maxRememberedNames = 1_000;

/** Reads the clients from Podman's run directory. Podman lists no stopped neighbours, so those are kept from `previous`. */
export function readPodmanClients(
  attached: readonly AttachedContainer[],
  previous: readonly PodmanClient[],
  root = '/run/containers',
): readonly PodmanClient[] {
  if (attached.length === 0) return [];
  const networks = [...aardvarkNetworks(root), ...dnsnameNetworks(root)];
  const byName = Map.groupBy(attached, ({ name }) => name);
  return [...byName.values()].flatMap(([client]) => {
    if (client === undefined) return [];
    const visibleNames = networks
      .filter((all) => all.some(([name]) => name === client.name))
      .flat();
    const previousClient = previous.find(({ id }) => id === client.id);
    const mayCallPlainNames = visibleNames.length > 0 || client.compose !== undefined;
    if (previousClient === undefined && !(mayCallPlainNames && hasOurSearchDomain(root, client.id)))
      return [];
    const neighbours = new Map([...(previousClient?.neighbours ?? [])].slice(-maxRememberedNames));
    for (const names of visibleNames) {
      const [container = ''] = names;
      if (container === client.name) continue;
      const addresses = byName.get(container)?.map(({ address }) => address) ?? [];
      for (const name of names) neighbours.set(name.toLowerCase(), { container, addresses });
    }
    return { ...client, neighbours };
  });
}

/** After the line with the gateways, each line is `ID IPV4 IPV6 NAME,ALIAS,...`. An address may be empty. */
function aardvarkNetworks(root: string): readonly NetworkContainerNames[] {
  const folder = `${root}/networks/aardvark-dns`;
  return listDirectory(folder).map((network) =>
    readLines(`${folder}/${network}`)
      .slice(1)
      .map((line) => line.split(' ')[3]?.split(',') ?? []),
  );
}

/** Podman's CNI backend has a hosts file for each network. */
function dnsnameNetworks(root: string): readonly NetworkContainerNames[] {
  const folder = `${root}/cni/dnsname`;
  return listDirectory(folder).map((network) =>
    readLines(`${folder}/${network}/addnhosts`).map((line) => line.trim().split(/\s+/).slice(1)),
  );
}

function hasOurSearchDomain(root: string, id: string): boolean {
  return listDirectory(`${root}/storage`)
    .flatMap((folder) => readLines(`${root}/storage/${folder}/${id}/userdata/resolv.conf`))
    .some((line) => line.startsWith('search') && line.split(/\s+/).includes(dnsDomain));
}

function readLines(path: string): readonly string[] {
  return textOrEmpty(path).split('\n');
}

/** In `client`, `name` means `container`, but our domain has it for a container of another project. */
export interface RiskyNameFallback {
  readonly name: string;
  readonly client: string;
  readonly container: string;
}

/** Lists the names of the clients' neighbours that lead elsewhere in our domain. It is pure. */
export function findFallbackNames(
  clients: readonly PodmanClient[],
  published: ClusterDnsContext['published'],
): readonly RiskyNameFallback[] {
  return clients.flatMap((client) =>
    [...client.neighbours].flatMap(([name, { container, addresses }]) => {
      const targets = published(name);
      const isIntended = targets.some(
        ({ project, address }) =>
          addresses.includes(address) || (project !== noProject && project === client.project),
      );
      return targets.length === 0 || isIntended ? [] : { name, client: client.name, container };
    }),
  );
}
