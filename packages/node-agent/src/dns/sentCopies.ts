/**
 * The form in which a member reports the copies of its stateful services. A host that has never seen them run together
 * learns of them this way, and all hosts learn that a copy exists while its runtime does not list it.
 */

/** One DNS name of one project. */
export interface Service {
  readonly name: string;
  readonly project: string;
}

/** The container of a copy. */
export interface Container {
  readonly container: string;
  /** Absent if its member has not reported it. */
  readonly runtime?: 'docker' | 'podman' | undefined;
  /** The id of a Podman container on this host. */
  readonly id?: string | undefined;
}

/** A member has a copy of a service that has run together with another. */
export interface SentServiceCopy extends Service, Omit<Container, 'id'> {
  readonly member: string;
}

/** The most copies in one reply. */
export const maxSentCopies = 500;
