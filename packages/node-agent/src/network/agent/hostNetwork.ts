/** Connects the routes and the tunnel of a host to its member. */

import { defaultRunDir } from '@hedgerow/core/internal/claims';
import type { ClusterEvent, Waiting } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { waiting } from '@hedgerow/core/internal/diagnostics';
import { setIsolationObstacle } from '../../containers/isolation.ts';
import { areSameNetworks } from '../../containers/networks/networks.ts';
import { routedHostHealth } from '../../containers/status/health.ts';
import type { WatchedHost } from '../../containers/watchers.ts';
import type { Status } from '../../contract/status.ts';
import type { Announcing, Feature, HealthFacts, RoutesReply } from '../../member/feature.ts';
import { detach } from '../../support/bugs.ts';
import { AgentEnabledForwarding } from '../firewall/ownForwarding.ts';
import { forwardingProblems } from '../forwarding.ts';
import type { RouteProblem } from '../kernel/repair.ts';
import { routeModeOf } from '../modes/all.ts';
import { tunnelAnnouncing } from './announcing.ts';
import { createProbeRoutes } from './probeRoutes.ts';
import { endRouting, openRoutes } from './routing.ts';
import type { Routes } from './types.ts';

/** Starts to keep the kernel in the desired state. An agent that manages neither routes nor rules only removes earlier ones. */
export function openNetwork(host: WatchedHost): Feature {
  const { options, bootId, state, findings, watchers } = host;
  const routes = openRoutes({
    ...host,
    network: state.store.identity.network,
    ownForwarding: new AgentEnabledForwarding(options.runDir ?? defaultRunDir, bootId),
    pools: () => host.pools,
    onNetworks(networks) {
      if (!areSameNetworks(networks, findings.localNetwork.networks)) watchers.networks.check();
    },
    onSeparation: (detail) =>
      setIsolationObstacle(host, detail === undefined ? undefined : { cause: 'no-rules', detail }),
  });
  if (routes === undefined)
    return { tasks: () => ({ afterReducer: [{ start: () => detach(removeLeftovers(host)) }] }) };
  const { writesRoutes, routesToPeers, exportsBlocks } = routeModeOf(options);
  host.routing = {
    writesRoutes,
    firewallWritten: routes.firewallWritten,
    probeRoutes: routesToPeers ? createProbeRoutes(routes, routes.tunnel) : undefined,
    prepareBlock(name) {
      const pool = host.pools.find((each) => each.name === name);
      if (exportsBlocks || pool?.isolated) return routes.settled();
      return pool && routes.poolWritten(pool.prefix);
    },
  };
  return new ManagedNetwork(host, routes);
}

async function removeLeftovers(host: WatchedHost): Promise<void> {
  if (host.pools.length === 0) return;
  try {
    const routes = await endRouting(host);
    if (routes > 0)
      host.log.info({ routes }, 'removed the routes that an earlier start had written');
  } catch (error) {
    host.log.debug({ problem: String(error) }, 'cannot list the routes of an earlier start');
  }
}

class ManagedNetwork implements Feature {
  readonly announcing: Announcing;
  readonly #host: WatchedHost;
  readonly #routes: Routes;

  constructor(host: WatchedHost, routes: Routes) {
    this.#host = host;
    this.#routes = routes;
    this.announcing = {
      ...(routes.tunnel && tunnelAnnouncing(routes.tunnel, host.options.advertise)),
      onAnnounced: () => routes.update(),
    };
  }

  async prepare(): Promise<void> {
    // Open no block before the pools have their blackholes. After a boot, containers would otherwise send clear text.
    if (this.#routes.tunnel?.key !== undefined) await this.#routes.settled();
  }

  onLeft(): Promise<void> {
    return this.#routes.remove();
  }

  close(): Promise<void> {
    return this.#routes.stop();
  }

  connected(peer: MemberId): void {
    this.#routes.update();
    this.#routes.tunnel?.connected(peer);
  }

  onEvent({ type }: ClusterEvent): void {
    if (['ownership', 'members', 'pools'].includes(type)) this.#routes.update();
  }

  onIdle(): void {
    this.#routes.onIdle();
  }

  extendRoutesReply(reply: RoutesReply): RoutesReply {
    const { port, addresses = [] } = this.#routes.tunnel?.status() ?? {};
    const tunnelFields = port && { port, tunnel: addresses };
    return { ...reply, ...tunnelFields, addresses: [...addresses, ...reply.addresses] };
  }

  async health(): Promise<HealthFacts> {
    return routeModeOf(this.#host.options).writesRoutes ? routedHostHealth(this.#host) : {};
  }

  waiting(): readonly Waiting[] {
    const { options, pools } = this.#host;
    const needsForwarding = routeModeOf(options).writesRoutes && !this.#routes.turnsOnForwarding();
    const routedPools = pools.filter(({ routes }) => routes !== 'none');
    return [
      ...this.#routes.problems.map(waitingForRoute),
      ...(needsForwarding ? forwardingProblems(routedPools) : []),
    ];
  }

  extendStatus(status: Status): Status {
    const { tunnel } = this.#routes;
    return tunnel ? { ...status, tunnel: tunnel.status() } : status;
  }
}

/** The waiting entry for a route that the agent could not write. @internal */
export function waitingForRoute({
  prefix,
  reason: detail,
  isRefused,
  isOtherMode,
  unfiltered,
}: RouteProblem): Waiting {
  if (unfiltered) return waiting('route-refused', 'no-filter', { detail, tunnel: unfiltered });
  if (isOtherMode) return waiting('route', 'encryption', { detail });
  if (prefix === '') return waiting('route-refused', 'all', { detail });
  return waiting(isRefused ? 'route-refused' : 'route', 'prefix', { prefix, detail });
}
