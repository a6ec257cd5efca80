/**
 * Finds the short names that this host must not serve because of search lists. In a client that searches our domain, a
 * plain `db` would lead to another project's `db.hedgerow.internal` while its own is stopped or absent. It is pure.
 */
import type { DockerContainer } from '../containers/rundir/dockerNames.ts';
import { noProject } from './names.ts';
import { addressesOf, type ClusterDnsContext } from './plainNames.ts';
import { findFallbackNames, type PodmanClient } from './podmanClients.ts';

/** Lists the names that mean a service of its own project to a running client, and another project in our domain. */
export function findShadowedNames(
  containers: readonly DockerContainer[],
  podmanClients: readonly PodmanClient[],
  published: ClusterDnsContext['published'],
): ReadonlySet<string> {
  const foreignNames = (project: string, names: readonly string[]): readonly string[] =>
    names
      .map((name) => name.toLowerCase())
      .filter((name) => published(name).some((each) => each.project !== project));
  const inDocker = containers
    .filter((each) => each.searchesDomain && isInProject(each) && addressesOf(each).length > 0)
    .flatMap(({ project, dependsOn }) => {
      const networks = containers.flatMap((each) =>
        each.project === project ? each.networks : [],
      );
      return foreignNames(project, [...dependsOn, ...networks.flatMap(({ names }) => names)]);
    });
  const clients = podmanClients.filter(isInProject);
  return new Set([
    ...inDocker,
    ...clients.flatMap(({ project, compose }) => foreignNames(project, compose?.dependsOn ?? [])),
    ...findFallbackNames(clients, published).map(({ name }) => name),
  ]);
}

function isInProject({ project }: { readonly project: string }): boolean {
  return project !== noProject;
}
