/** What a host asks of the feature that manages its routes and firewall rules. */
import type { Pool } from '@hedgerow/core/internal/pool';
import type { Route } from '../support/routeTable.ts';
import type { LocalNetwork } from './networks/localNetwork.ts';

/** The routes and firewall rules of a host. */
export interface Routing {
  /** False if the agent manages only firewall rules. */
  readonly writesRoutes: boolean;
  /** Resolves when the agent has first tried to write its firewall rules. */
  readonly firewallWritten: Promise<void>;
  /** Undefined unless the agent writes the routes to other members. */
  readonly probeRoutes: ProbeRoutes | undefined;
  /**
   * Resolves when a block of this pool may open: a routing daemon can announce it, and the agent has tried to write the
   * rules of a new or isolated pool. Undefined if there is nothing to wait for.
   */
  prepareBlock(pool: string): Promise<void> | undefined;
}

/** The temporary routes over which the hold-down probe reaches the host of a former owner. */
export interface ProbeRoutes {
  /**
   * Returns the routes to `prefix` through a host, or none if no address of that host is usable. `hostEntry` has its addresses, its
   * member id and any tunnel key. Throws if the tunnel cannot carry the probe or its answer.
   */
  through(
    hostEntry: readonly string[],
    prefix: string,
    pool: Pool,
    localNetwork: LocalNetwork,
  ): readonly Route[];
  /** Replaces the routes in the kernel, and waits until they can carry a probe. */
  set(routes: readonly Route[], signal: AbortSignal): Promise<void>;
  clear(): Promise<void>;
  /** The host address at which the tunnel last reached the member. */
  endpointOf(member: string): string | undefined;
}
