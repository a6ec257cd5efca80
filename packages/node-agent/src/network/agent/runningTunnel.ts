/** Tracks the tunnel's state as of the agent's last update of the kernel, for status reports and probes. */

import { tunnelDeviceName } from '../../containers/networks/localNetwork.ts';
import { defaultTunnelPort } from '../../contract/routing.ts';
import type { TunnelStatus } from '../../contract/status.ts';
import type { StoredNode } from '../../member/runtime/parts.ts';
import type { Route } from '../../support/routeTable.ts';
import { type KernelState, type Outcome, tunnelRouteBuilder } from '../index.ts';
import { announcedEndpoints } from '../tunnel/endpoint.ts';
import type { Tunnel } from './types.ts';
import type { Underlay } from './underlay.ts';
import type { WireguardSessions } from './wireguardSessions.ts';

/** Tracks the tunnel's state. It reports no addresses until the agent has first applied its desired state. */
export class TunnelTracker implements Tunnel {
  readonly key: string | undefined;
  readonly announcedEndpoints: Tunnel['announcedEndpoints'] = announcedEndpoints;
  readonly #env: StoredNode['env'];
  readonly #sessions: WireguardSessions | undefined;
  readonly #network: string;
  readonly #port: number;
  readonly #underlay: Underlay;
  #state: KernelState | undefined;
  #router: Tunnel['route'] | undefined;
  #addresses: readonly string[] = [];

  constructor(
    { network, options, env }: Pick<StoredNode, 'options' | 'env'> & { readonly network: string },
    underlay: Underlay,
    sessions: WireguardSessions | undefined,
  ) {
    this.key = sessions?.key;
    this.#env = env;
    this.#sessions = sessions;
    this.#underlay = underlay;
    this.#network = network;
    this.#port = options.tunnelPort ?? defaultTunnelPort;
  }

  /** Records the desired state that the agent has just applied to the kernel, and which parts of it failed. */
  record(state: KernelState, { failures }: Outcome): void {
    this.#state = state;
    this.#router = undefined;
    if (failures['tunnel device'] === undefined)
      this.#addresses = state.tunnel?.device.addresses ?? [];
  }

  family(): 4 | 6 {
    const family = this.#state?.tunnel?.device.family;
    if (family === undefined) throw new Error('the tunnel device is not set up yet');
    return family;
  }

  route(prefix: string, member: string, host: string, key?: string): Route {
    if ((key === undefined) !== (this.key === undefined))
      throw new Error(
        `only one of this host and the former owner of ${prefix} has routes: wireguard`,
      );
    this.#router ??= tunnelRouteBuilder(this.#network, this.#state?.routes);
    const route = this.#router(prefix, member, host);
    return key && route.tunnel ? { ...route, tunnel: { ...route.tunnel, key } } : route;
  }

  async awaitHosts(routes: readonly Route[], signal: AbortSignal): Promise<void> {
    const keys = routes.flatMap(({ tunnel }) => tunnel?.key ?? []);
    await this.#sessions?.awaitHandshakes(keys, signal);
  }

  connected(member: string): void {
    this.#sessions?.wake(member);
  }

  endpointOf(member: string): string | undefined {
    const family = this.#state?.tunnel?.device.family;
    return family && this.#underlay.workingEndpoint(member, family);
  }

  status(): TunnelStatus {
    const { endpoints = [], vpn = [] } = this.#underlay.status();
    return {
      device: tunnelDeviceName(this.#network),
      port: this.#port,
      addresses: this.#addresses,
      encrypted: this.key !== undefined,
      inOtherMode: this.#peersInOtherMode(),
      endpoints: endpoints.map((each) => ({ ...each, ...this.#handshakeWith(each.member) })),
      vpn,
    };
  }

  #peersInOtherMode(): readonly string[] {
    const { members, admissions, registers } = this.#env.replica;
    return [...members.values()]
      .filter(({ tunnelKey }) => (tunnelKey === undefined) !== (this.key === undefined))
      .map(({ member }) => member)
      .filter((member) => member !== this.#env.signer.member)
      .filter((member) => admissions.isAdmitted(member) && !registers.isGone(member));
  }

  #handshakeWith(member: string): { readonly hasHandshake?: boolean } {
    const key = this.#env.replica.members.get(member)?.tunnelKey;
    return this.#sessions && key ? { hasHandshake: this.#sessions.has(key) } : {};
  }
}
