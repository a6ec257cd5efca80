/**
 * Decides which links keep the plain names of a Compose project inside that project. It is pure.
 *
 * Docker answers `db` from any container of that name on the client's networks, whatever its project. But where the
 * client has a link for `db`, Docker looks only for the link's target, and then goes on to the client's other networks
 * (`Sandbox.resolveName` in moby's libnetwork).
 */
import { dnsDomain } from '@hedgerow/core/internal/claims';
import type { DockerContainer } from '../../../containers/rundir/dockerNames.ts';
import { noProject } from '../../names.ts';

/** The links that a container lacks on one network, each as CONTAINER:ALIAS. */
export interface MissingLinks {
  readonly container: string;
  readonly network: string;
  readonly links: readonly string[];
}

/** `servicesOf` lists a project's services on all hosts. */
export function findMissingLinks(
  containers: readonly DockerContainer[],
  servicesOf: (project: string) => readonly string[],
): readonly MissingLinks[] {
  const projectsByName = indexProjects(containers);
  const projects = Map.groupBy(containers, ({ project }) => project);
  projects.delete(noProject);
  return [...projects].flatMap(([project, members]) => {
    const isForeign = (network: string, name: string): boolean =>
      projectsByName.get(`${network} ${name}`)?.some((each) => each !== project) === true;
    const dependencies = members.flatMap(({ dependsOn }) => dependsOn);
    const names = new Set([...members.flatMap(namesOf), ...dependencies, ...servicesOf(project)]);
    return members.flatMap((client) =>
      client.networks.flatMap(({ name: network, links: present = [] }) => {
        const missing = [...names].filter(
          (name) => isForeign(network, name) && !present.includes(name.toLowerCase()),
        );
        // A new link interrupts a running container, which is not worth it for a name that only means the container itself.
        if (missing.every((name) => isOnlyHolder(client, name, members))) return [];
        const links = missing.map(
          (name) => `${linkTarget(client, network, name, members)}:${name}`,
        );
        return { container: client.name, network, links };
      }),
    );
  });
}

/** While Compose replaces a container, both exist, and the new one has the old one's name with a prefix. */
export function finalName(container: string): string {
  return container.replace(/^[\da-f]{12}_/, '');
}

/** Maps "NETWORK NAME" to the projects of the containers that have the name there, whether or not they run. */
function indexProjects(containers: readonly DockerContainer[]): ReadonlyMap<string, string[]> {
  const index = new Map<string, string[]>();
  for (const { project, networks } of containers)
    for (const { name: network, names } of networks)
      for (const key of names.map((name) => `${network} ${name.toLowerCase()}`))
        index.set(key, [...(index.get(key) ?? []), project]);
  return index;
}

function namesOf({ networks }: DockerContainer): readonly string[] {
  return networks.flatMap(({ names }) => names.map((name) => name.toLowerCase()));
}

function isOnlyHolder(
  client: DockerContainer,
  name: string,
  members: readonly DockerContainer[],
): boolean {
  const holders = members.filter((each) => namesOf(each).includes(name));
  return (
    holders.length > 0 && holders.every((each) => finalName(each.name) === finalName(client.name))
  );
}

function linkTarget(
  client: DockerContainer,
  network: string,
  name: string,
  members: readonly DockerContainer[],
): string {
  const holderOn = (wanted: string): DockerContainer | undefined =>
    members.find(({ networks }) =>
      networks.some(
        (each) => each.name === wanted && each.names.some((one) => one.toLowerCase() === name),
      ),
    );
  // No container has this name, so Docker answers from the other network, with all replicas.
  if (client.networks.some((each) => each.name !== network && holderOn(each.name)))
    return `${name}.${client.project}.${dnsDomain}`;
  // A service that is not here yet will get the default name.
  return finalName(holderOn(network)?.name ?? `${client.project}-${name}-1`);
}
