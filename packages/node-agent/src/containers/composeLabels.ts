/** Reads the service from the labels that Docker Compose and podman-compose put on a container. It is pure. */

/** A container's labels. */
export type Labels = Readonly<Record<string, string | undefined>>;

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

/** Returns the name that a link defines. A link has the form CONTAINER or CONTAINER:ALIAS. */
export function linkedName(link: string): string {
  return link.replace(/.*[:/]/, '').toLowerCase();
}
