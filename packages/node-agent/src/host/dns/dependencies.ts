/**
 * Finds the services under `depends_on` whose plain names lead to another project, because the client's own service is
 * not on this host. That happens in a project that is split across hosts. It is pure.
 */
import { dnsDomain } from '@hedgerow/core/internal/claims';
import type { DockerContainer } from './dockerFile.ts';
import { noProject } from './names.ts';
import { addressesOf, type ClusterDnsContext } from './plainNames.ts';
import type { PodmanClient } from './podmanClients.ts';

/** In `client`, the plain `name` should mean the service `dependency` of its project, but leads to `other`. */
export interface MisdirectedDependency {
  readonly client: string;
  readonly project: string;
  readonly service: string;
  readonly dependency: string;
  readonly name: string;
  /** A container of this host, or a name in our domain. */
  readonly other: string;
}

/** What the agent knows of the cluster's names. */
export interface DependencyContext extends ClusterDnsContext {
  /** All names of the containers that have this name in our domain, on any host. */
  aliasesOf(name: string): readonly string[];
}

/** A running container of a Compose service, and how its runtime resolves names. */
interface Client extends Pick<DockerContainer, 'name' | 'project' | 'service' | 'dependsOn'> {
  /** True if the name means a container of its own project, or a linked one. */
  isOwn(name: string): boolean;
  /** The container of another project that its runtime has under the name. */
  rivalFor(name: string): string | undefined;
  readonly searchesDomain: boolean;
}

/** Checks the containers of both runtimes. It reports each dependency of a service once, however many replicas run. */
export function findMisdirectedDependencies(
  containers: readonly DockerContainer[],
  podmanClients: readonly PodmanClient[],
  context: DependencyContext,
): readonly MisdirectedDependency[] {
  const usesHedgerow = (container: DockerContainer): boolean =>
    addressesOf(container).some((each) => container.searchesDomain || context.isInPool(each));
  const clients = [
    ...containers
      .filter((each) => each.dependsOn.length > 0 && usesHedgerow(each))
      .map((each) => dockerClient(each, containers)),
    ...podmanClients.map(podmanClient),
  ];
  const found = clients
    .filter(({ project }) => project !== noProject)
    .flatMap((client) => client.dependsOn.flatMap((each) => misdirection(client, each, context)));
  const keyOf = ({ project, service, dependency }: MisdirectedDependency): string =>
    `${project} ${service} ${dependency}`;
  return [...new Map(found.map((each) => [keyOf(each), each])).values()];
}

/** Returns the first name of the dependency that leads to another project, if any does. */
function misdirection(
  client: Client,
  dependency: string,
  { aliasesOf, published }: DependencyContext,
): readonly MisdirectedDependency[] {
  const { project, service } = client;
  const plainName = dependency.toLowerCase();
  if (client.isOwn(plainName)) return [];
  for (const name of new Set([plainName, ...aliasesOf(`${plainName}.${project}`)])) {
    if (client.isOwn(name)) continue;
    const isPublishedByRival =
      client.searchesDomain && published(name).some((each) => each.project !== project);
    const other = client.rivalFor(name) ?? (isPublishedByRival && `${name}.${dnsDomain}`);
    if (other) return [{ client: client.name, project, service, dependency, name, other }];
  }
  return [];
}

function dockerClient(client: DockerContainer, containers: readonly DockerContainer[]): Client {
  // Docker resolves no names on its default network, `bridge`.
  const networks = new Set(client.networks.flatMap(({ name }) => (name === 'bridge' ? [] : name)));
  const holdersOf = (name: string): readonly DockerContainer[] =>
    containers.filter((container) =>
      container.networks.some(
        (network) =>
          networks.has(network.name) && network.names.some((each) => each.toLowerCase() === name),
      ),
    );
  return {
    ...client,
    isOwn: (name) =>
      client.links.includes(name) ||
      holdersOf(name).some(({ project }) => project === client.project),
    rivalFor: (name) => holdersOf(name).find((each) => addressesOf(each).length > 0)?.name,
  };
}

/** Podman answers only from its own networks, and leaves all other names to the search list. */
function podmanClient({ name, project, compose, neighbours }: PodmanClient): Client {
  return {
    name,
    project,
    service: compose?.service ?? '',
    dependsOn: compose?.dependsOn ?? [],
    searchesDomain: true,
    isOwn: (each) => neighbours.has(each),
    rivalFor: () => undefined,
  };
}
