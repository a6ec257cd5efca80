/** Tracks the tunnel's state as of the agent's last update of the kernel, for status reports and probes. */
import { defaultTunnelPort } from '../../contract/routing.ts';
import type { TunnelStatus } from '../../contract/status.ts';
import {
  type Failures,
  type KernelState,
  type Route,
  throughTunnel,
  tunnelDevice,
} from '../../host/network/index.ts';
import type { StoredNode, Tunnel } from './parts.ts';
import type { Underlay } from './underlay.ts';

/** Tracks the tunnel's state. It reports no addresses until the agent has first applied its desired state. */
export class TunnelTracker implements Tunnel {
  readonly #network: string;
  readonly #port: number;
  readonly #underlay: Underlay;
  #state: KernelState | undefined;
  #router: Tunnel['route'] | undefined;
  #addresses: readonly string[] = [];
  #filterFailure: string | undefined;

  constructor(
    { network, options }: Pick<StoredNode, 'options'> & { readonly network: string },
    underlay: Underlay,
  ) {
    this.#underlay = underlay;
    this.#network = network;
    this.#port = options.tunnelPort ?? defaultTunnelPort;
  }

  /** Records the desired state that the agent has just applied to the kernel, and which parts of it failed. */
  record(state: KernelState, failures: Failures): void {
    this.#state = state;
    this.#router = undefined;
    this.#filterFailure = failures['tunnel filter'];
    if (failures['tunnel device'] === undefined)
      this.#addresses = state.tunnel?.device.addresses ?? [];
  }

  family(): 4 | 6 {
    const family = this.#state?.tunnel?.device.family;
    if (family === undefined) throw new Error('the tunnel device is not set up yet');
    return family;
  }

  route(prefix: string, member: string, host: string): Route {
    this.#router ??= throughTunnel(this.#network, this.#state?.routes);
    return this.#router(prefix, member, host);
  }

  endpointOf(member: string): string | undefined {
    const family = this.#state?.tunnel?.device.family;
    return family && this.#underlay.workingEndpoint(member, family);
  }

  status(): TunnelStatus {
    const port = this.#port;
    const failure = this.#filterFailure;
    const warning =
      failure &&
      `any machine that reaches UDP port ${port} can send packets to containers, because the agent cannot limit the port to members (${failure}). Install nftables, or add the rule that "hedgerow doctor" prints`;
    return {
      device: tunnelDevice(this.#network),
      port,
      addresses: this.#addresses,
      ...this.#underlay.status(),
      ...(warning && { warning }),
    };
  }
}
