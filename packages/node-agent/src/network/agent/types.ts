/** What a running agent offers of its routes and its tunnel. */

import type { TunnelStatus } from '../../contract/status.ts';
import type { Route } from '../../support/routeTable.ts';
import type { RouteProblem } from '../kernel/repair.ts';
import type { announcedEndpoints } from '../tunnel/endpoint.ts';

/** The loop that keeps routes, the tunnel and firewall rules in the kernel. */
export interface Routes {
  readonly tunnel: Tunnel | undefined;
  /** The reasons why some prefixes got no route when the agent last updated the kernel. */
  readonly problems: readonly RouteProblem[];
  /** Call it when ownership, pools or a node address have changed. */
  update(): void;
  /** Call it when the reducer has run. */
  onIdle(): void;
  /** Resolves when the agent has compared and repaired the kernel in a round that began after this call. */
  settled(): Promise<void>;
  /** Resolves when the agent has first tried to write its firewall rules. That round may last much longer. */
  readonly firewallWritten: Promise<void>;
  /** Resolves when the agent has tried to write the rules and routes of a pool that was added or grown since its first round. */
  poolWritten(prefix: string): Promise<void>;
  /** Replaces the routes of the hold-down probe. Resolves like `settled`. */
  setTemporary(routes: readonly Route[]): Promise<void>;
  /** True if the agent turns IP forwarding on by itself, so that the user need not. */
  turnsOnForwarding(): boolean;
  /** Stops the loop, and leaves the kernel as it is. */
  stop(): Promise<void>;
  /** Stops the loop, and removes the routes, the tunnel and the rules that it manages. */
  remove(): Promise<void>;
}

/** The tunnel of a running agent. */
export interface Tunnel {
  /**
   * Returns the family of the tunnel's outer packets: IPv4, unless this node has only IPv6 node addresses. Throws if
   * the agent has not yet applied its desired state for the first time.
   */
  family(): 4 | 6;
  /** This member's WireGuard public key, if the tunnel is encrypted. */
  readonly key: string | undefined;
  /** Returns a route to a former member, which announced `key`. Throws if only one of the two encrypts. */
  route(prefix: string, member: string, host: string, key?: string): Route;
  /** Waits until these routes, which are in the kernel, can carry a probe to hosts that run. */
  awaitHosts(routes: readonly Route[], signal: AbortSignal): Promise<void>;
  /** Chooses the addresses of this host at which other members reach the tunnel. */
  readonly announcedEndpoints: typeof announcedEndpoints;
  /** Call it when a member's agent has connected. */
  connected(member: string): void;
  /** The host address at which the member was last known to be reachable. */
  endpointOf(member: string): string | undefined;
  status(): TunnelStatus;
}
