/** Decides which containers keep data, so that their copies on several hosts are not interchangeable. It is pure. */

import type { Labels } from '../containers/composeLabels.ts';
import type { DockerContainer } from '../containers/rundir/dockerNames.ts';

/** A mount, as Docker and Podman report it. */
export interface Mount {
  readonly Type?: string;
  readonly Destination?: string;
  readonly RW?: boolean;
}

/** Bind mounts at these paths are settings, sockets, logs or devices, even if they lack `:ro`. */
const nonDataPaths = /^\/(etc|run|var\/run|var\/log|dev|proc|sys)(\/|$)|\.sock$/;

/** True if a label declares the copies of a container to be intended. */
export function declaresReplicas(labels: Labels): boolean {
  return labels['hedgerow.replicas']?.toLowerCase() === 'true';
}

/** True if a container has a writable volume, and no label that declares its copies to be replicas. */
export function isStateful(labels: Labels, mounts: readonly Mount[]): boolean {
  if (declaresReplicas(labels)) return false;
  return mounts.some(
    ({ Type, Destination = '', RW }) =>
      RW && (Type === 'volume' || (Type === 'bind' && !nonDataPaths.test(Destination))),
  );
}

/**
 * True if a service depends on a stateful one that is on none of `ourNetworks`. Other hosts cannot reach that one, so a
 * copy of the service there has other data.
 */
export function usesPrivateState(
  client: DockerContainer,
  containers: readonly DockerContainer[],
  ourNetworks: ReadonlySet<string>,
): boolean {
  if (client.hasReplicas || client.dependsOn.length === 0) return false;
  const dependencies = dependenciesOf(client, containers);
  return containers
    .filter(({ project, service }) => project === client.project && dependencies.has(service))
    .some((each) => each.isStateful && !each.networks.some(({ name }) => ourNetworks.has(name)));
}

/** Returns the services on which a container depends, directly or through others. */
function dependenciesOf(
  { project, dependsOn }: DockerContainer,
  containers: readonly DockerContainer[],
): ReadonlySet<string> {
  const found = new Set(dependsOn);
  for (const service of found) {
    const serviceContainer = containers.find(
      (each) => each.project === project && each.service === service,
    );
    for (const dependency of serviceContainer?.dependsOn ?? []) found.add(dependency);
  }
  return found;
}
