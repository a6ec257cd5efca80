/** What `doctor` finds out about DNS names, as plain data. */

/** The result of looking up a running container's name. */
export type ContainerLookup =
  | { readonly outcome: 'resolves' }
  /** The Docker driver has not told the agent the container's name. */
  | { readonly outcome: 'unnamed'; readonly address: string }
  /** The agent has the name, but the host's dnsmasq does not answer with it. */
  | { readonly outcome: 'stale'; readonly name: string; readonly detail: string }
  /** The container has no route to its name server. `server` is the host's address on its network. */
  | { readonly outcome: 'internal'; readonly name: string; readonly server?: string }
  /** The name resolves on the host, but not in the container. */
  | {
      readonly outcome: 'name-server';
      readonly name: string;
      readonly detail: string;
      readonly servers: readonly string[];
    };

/** What `doctor` knows about DNS names, apart from its test lookups. */
export interface DnsNameFacts {
  readonly containers: readonly ContainerLookup[];
  /** The directory of the hosts files, if AppArmor confines dnsmasq and no local rule mentions that directory. */
  readonly apparmorDeniedDir?: string | undefined;
  readonly hasStrictForwardPorts: boolean;
}
