/** Reads the labels that Docker Compose and podman-compose put on a container. It is pure. */
import { noProject } from './names.ts';

/** A container's labels. */
export type Labels = Readonly<Record<string, string | undefined>>;

/** What other hosts learn of a container besides its names and project. `Project` explains both. */
export interface ContainerTraits {
  readonly isStateful: boolean;
  readonly hasOwnNetwork: boolean;
}

/** Returns a container's service, and the services on which it depends. */
export function serviceOf(labels: Labels): {
  readonly service: string;
  readonly dependsOn: readonly string[];
} {
  // Each entry has the form SERVICE:CONDITION:RESTART.
  const entries = labels['com.docker.compose.depends_on']?.split(',') ?? [];
  return {
    service: labels['com.docker.compose.service'] ?? '',
    dependsOn: entries.flatMap((entry) => entry.split(':')[0] || []),
  };
}

/**
 * Returns a container's project, and its names with `SERVICE.PROJECT` added. That name requires the service among
 * `names`, because a container of `compose run` has the labels too, and so has one whose image Compose built.
 */
export function projectAndNamesOf(
  labels: Labels,
  names: readonly string[],
): { readonly project: string; readonly names: readonly string[] } {
  const project = labels['com.docker.compose.project']?.toLowerCase() ?? noProject;
  const service = labels['com.docker.compose.service'] ?? '';
  if (project !== noProject && names.includes(service))
    return { project, names: [...names, `${service}.${project}`] };
  return { project: 'com.docker.compose.oneoff' in labels ? project : noProject, names };
}
