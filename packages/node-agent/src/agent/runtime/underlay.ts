/**
 * Chooses the host address at which each member gets container traffic. Working choices and the VPN in use are stored, because after
 * a restart the agent writes routes before any member is connected, and perhaps before the VPN is up.
 */

import type { MemberId } from '@hedgerow/core/crypto';
import * as z from 'zod';
import type { TunnelStatus } from '../../contract/status.ts';
import type { KernelAccess } from '../../host/routes/access.ts';
import { configuredSource, preferAdvertised } from '../../host/routes/endpoint.ts';
import {
  createNextHops,
  type HostNetwork,
  type KernelInputs,
  routeModeOf,
  thisKernel,
} from '../../host/routes/index.ts';
import type { NextHops } from '../../host/routes/nextHop.ts';
import { endpointsInKernel } from '../../host/routes/tunnel.ts';
import {
  type HostInterfaces,
  hostInterfaces,
  type InterfaceAddress,
  isInside,
  preferVpn,
  vpnInUse,
} from '../../host/routes/vpn.ts';
import { familyOf } from '../../support/addresses.ts';
import { ownAddresses, type Transport } from '../../transport/index.ts';
import type { StoredNode } from './parts.ts';

interface Needs extends Pick<StoredNode, 'options' | 'log' | 'env' | 'state'> {
  /** The cluster id. */
  readonly network: string;
  readonly transport: Pick<Transport, 'remoteAddresses'>;
}

const note = 'paths to other hosts';
const noteShape = z.object({
  hops: z.array(z.object({ member: z.string(), address: z.string() })).default([]),
  vpn: z
    .array(z.object({ device: z.string(), address: z.string(), prefix: z.string() }))
    .default([]),
});

/**
 * Chooses and remembers the host address at which each member gets container traffic. Call `inputs` before computing
 * the desired state, and `store` afterwards.
 */
export class Underlay {
  readonly #needs: Needs;
  readonly #kernel: KernelAccess;
  readonly #hasTunnel: boolean;
  readonly #source: string | undefined;
  readonly #hops: NextHops;
  readonly #endpoints = new Map<MemberId, string>();
  #interfaces: HostInterfaces = { vpn: [], plain: [] };
  #vpn: readonly InterfaceAddress[];
  #stored: string;
  #mustAdopt: boolean;

  constructor(needs: Needs, kernel: KernelAccess = thisKernel) {
    this.#kernel = kernel;
    this.#needs = needs;
    this.#hasTunnel = routeModeOf(needs.options).hasTunnel;
    this.#source = configuredSource(needs.options);
    const found = needs.state.store.note(note);
    const text = found.ok ? found.value : undefined;
    const { hops, vpn } = noteShape.parse(JSON.parse(text ?? '{}'));
    this.#stored = JSON.stringify({ hops, vpn });
    this.#mustAdopt = this.#hasTunnel && text === undefined;
    this.#hops = createNextHops(this.#hasTunnel ? 'routed' : 'on-link');
    for (const { member, address } of hops) this.#hops.remember(member, address);
    this.#vpn = this.#hasTunnel ? vpn : [];
  }

  /**
   * Determines the VPN in use and the next hop to each member, from the host's interfaces and the agent's connections.
   */
  async inputs(networks: readonly HostNetwork[]): Promise<Pick<KernelInputs, 'hopTo' | 'vpn'>> {
    const { env, transport } = this.#needs;
    if (this.#mustAdopt) await this.#adoptFromKernel();
    if (this.#hasTunnel) this.#interfaces = await hostInterfaces(this.#kernel.readIp);
    this.#hops.keep(env.replica.members);
    this.#endpoints.clear();
    const working = this.#hops.remembered().map(({ address }) => address);
    this.#vpn = vpnInUse(this.#interfaces, this.#vpn, this.#source, working);
    const here = { own: ownAddresses(), connected: transport.remoteAddresses(), networks };
    return {
      vpn: this.#vpn,
      hopTo: (member, announced) => {
        const hop = this.#hops.choose(member, this.#candidates(member, announced), here);
        if (hop !== undefined) this.#endpoints.set(member, hop);
        return hop;
      },
    };
  }

  /** Stores the chosen next hops and VPN interfaces if they have changed, and returns whether they have. */
  store(): boolean {
    const text = JSON.stringify({ hops: this.#hops.remembered(), vpn: this.#vpn });
    if (text === this.#stored) return false;
    this.#stored = text;
    const written = this.#needs.state.store.putNotes({ [note]: text });
    if (!written.ok) this.#needs.log.warn({}, `cannot store the ${note}: ${written.error.message}`);
    return true;
  }

  /** The address at which a member was last known to be reachable in this family. */
  workingEndpoint(member: MemberId, family: 4 | 6): string | undefined {
    return this.#hops.last(member, family);
  }

  /** Returns the members' tunnel endpoints and the VPN interfaces, as of the latest desired state. */
  status(): Pick<TunnelStatus, 'endpoints' | 'vpn'> {
    const connected = this.#needs.transport.remoteAddresses();
    return {
      endpoints: [...this.#endpoints].map(([member, address]) => ({
        member,
        address,
        inVpn: this.#vpn.some((each) => each.address === this.#source || isInside(each, address)),
        connectedAt: [...new Set(connected.get(member))],
      })),
      vpn: this.#vpn.map(({ device, address }) => ({
        device,
        address,
        up: this.#interfaces.vpn.some((each) => each.address === address),
      })),
    };
  }

  /**
   * Returns the member's addresses that may be its tunnel endpoint. While the VPN is down, agents may connect outside
   * it, but the tunnel must not follow them there.
   */
  #candidates(member: MemberId, announced: readonly string[]): readonly string[] {
    const body = this.#needs.env.replica.members.get(member);
    if (!this.#hasTunnel || body === undefined) return announced;
    const advertised = preferAdvertised(announced, body);
    if (this.#source !== undefined) return preferVpn(advertised, this.#vpn);
    const inUse = advertised.filter(
      (address) =>
        address === this.#hops.last(member, familyOf(address)) &&
        this.#vpn.some((each) => isInside(each, address)),
    );
    return inUse.length > 0 ? inUse : advertised;
  }

  /** Reads the members' endpoints from the existing tunnel device, because releases up to 0.2.1 did not store them. */
  async #adoptFromKernel(): Promise<void> {
    const { network, env } = this.#needs;
    this.#mustAdopt = false;
    const found = await endpointsInKernel(this.#kernel, network, [...env.replica.members.keys()]);
    for (const [member, address] of found) this.#hops.remember(member, address);
  }
}
