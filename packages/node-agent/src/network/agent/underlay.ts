/**
 * Chooses the host address at which each member gets container traffic. Working choices and the VPN in use are stored, because after
 * a restart the agent writes routes before any member is connected, and perhaps before the VPN is up.
 */

import type { MemberId } from '@hedgerow/core/internal/crypto';
import * as z from 'zod';
import type { HostNetwork } from '../../containers/networks/networks.ts';
import type { TunnelStatus } from '../../contract/status.ts';
import type { StoredNode } from '../../member/runtime/parts.ts';
import { ownAddresses, type Transport } from '../../member/transport/index.ts';
import { familyOf } from '../../support/addresses.ts';
import { createNextHopTracker, type KernelInputs, realKernel, routeModeOf } from '../index.ts';
import type { KernelAccess } from '../kernel/access.ts';
import type { NextHopTracker } from '../routes/nextHop.ts';
import { endpointsInKernel } from '../tunnel/device.ts';
import {
  configuredEndpoints,
  configuredSourceAddress,
  outerFamilySharedWithPeer,
  preferAdvertised,
} from '../tunnel/endpoint.ts';
import {
  type HostInterfaces,
  hostInterfaces,
  type InterfaceAddress,
  isInInterfaceNetwork,
  preferVpn,
  vpnDestinations,
  vpnInUse,
} from '../tunnel/vpn.ts';
import { DirectPaths } from './directPaths.ts';

interface Dependencies extends Pick<StoredNode, 'options' | 'log' | 'env' | 'state'> {
  /** The cluster id. */
  readonly network: string;
  readonly transport: Pick<Transport, 'remoteAddresses'>;
}

const pathsNote = 'paths to other hosts';
const hopsShape = z.array(z.object({ member: z.string(), address: z.string() })).default([]);
const noteShape = z.object({
  hops: hopsShape,
  direct: hopsShape,
  family: z.literal([4, 6]).optional(),
  vpn: z
    .array(z.object({ device: z.string(), address: z.string(), prefix: z.string() }))
    .default([]),
});

/**
 * Chooses and remembers the host address at which each member gets container traffic. Call `inputs` before computing
 * the desired state, and `store` afterwards.
 */
export class Underlay {
  readonly #deps: Dependencies;
  readonly #kernel: KernelAccess;
  readonly #hasTunnel: boolean;
  readonly #source: string | undefined;
  readonly #hops: NextHopTracker;
  readonly #directPaths: DirectPaths;
  readonly #endpoints = new Map<MemberId, string>();
  #interfaces: HostInterfaces = { vpn: [], plain: [] };
  #vpn: readonly InterfaceAddress[];
  #family: 4 | 6 | undefined;
  #storedJson: string;
  #mustAdopt: boolean;

  constructor(deps: Dependencies, kernel: KernelAccess = realKernel) {
    this.#kernel = kernel;
    this.#deps = deps;
    this.#hasTunnel = routeModeOf(deps.options).hasTunnel;
    this.#source = configuredSourceAddress(deps.options);
    const found = deps.state.store.note(pathsNote);
    const text = found.ok ? found.value : undefined;
    const { hops, direct, family, vpn } = noteShape.parse(JSON.parse(text ?? '{}'));
    this.#storedJson = JSON.stringify({ hops, direct, family, vpn });
    this.#directPaths = new DirectPaths(direct);
    this.#family = family;
    this.#mustAdopt = this.#hasTunnel && text === undefined;
    this.#hops = createNextHopTracker(this.#hasTunnel ? 'routed' : 'on-link');
    for (const { member, address } of hops) this.#hops.remember(member, address);
    this.#vpn = this.#hasTunnel ? vpn : [];
  }

  /**
   * Determines the VPN in use, the tunnel's family and the next hop to each member, from the host's interfaces and the
   * agent's connections.
   */
  async inputs(
    networks: readonly HostNetwork[],
    hostAddresses: readonly string[],
  ): Promise<Pick<KernelInputs, 'chooseHop' | 'vpn' | 'tunnelFamily'>> {
    const { env, transport } = this.#deps;
    if (this.#mustAdopt) await this.#adoptFromKernel();
    this.#interfaces = await hostInterfaces(this.#kernel.readIp);
    const isInVpn = await vpnDestinations(this.#kernel.readIp, this.#interfaces, this.#vpn);
    this.#hops.retainMembers(env.replica.members);
    this.#endpoints.clear();
    const workingAddresses = this.#hops.remembered().map(({ address }) => address);
    if (this.#hasTunnel)
      this.#vpn = vpnInUse(this.#interfaces, this.#vpn, this.#source, workingAddresses);
    this.#directPaths.update(this.#hasConfiguredVpn() ? [] : this.#hops.remembered(), isInVpn);
    this.#family = this.#stickyFamily(hostAddresses);
    const localContext = { own: ownAddresses(), connected: transport.remoteAddresses(), networks };
    return {
      vpn: this.#vpn,
      tunnelFamily: this.#family,
      chooseHop: (member, announced) => {
        const candidates = this.#avoidVpn(member, this.#candidates(member, announced), isInVpn);
        const hop = this.#hops.choose(member, candidates, localContext);
        if (hop !== undefined) this.#endpoints.set(member, hop);
        return hop;
      },
    };
  }

  /** Stores the chosen next hops, family and VPN interfaces if they have changed, and returns whether they have. */
  store(): boolean {
    const text = JSON.stringify({
      hops: this.#hops.remembered(),
      direct: this.#directPaths.all(),
      family: this.#family,
      vpn: this.#vpn,
    });
    if (text === this.#storedJson) return false;
    this.#storedJson = text;
    const written = this.#deps.state.store.putNotes({ [pathsNote]: text });
    if (!written.ok)
      this.#deps.log.warn({}, `cannot store the ${pathsNote}: ${written.error.message}`);
    return true;
  }

  /** The address at which a member was last known to be reachable in this family. */
  workingEndpoint(member: MemberId, family: 4 | 6): string | undefined {
    return this.#hops.last(member, family);
  }

  /** Returns the members' tunnel endpoints and the VPN interfaces, as of the latest desired state. */
  status(): Pick<TunnelStatus, 'endpoints' | 'vpn'> {
    const connected = this.#deps.transport.remoteAddresses();
    return {
      endpoints: [...this.#endpoints].map(([member, address]) => ({
        member,
        address,
        inVpn: this.#vpn.some(
          (each) => each.address === this.#source || isInInterfaceNetwork(each, address),
        ),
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
   * Returns the member's addresses that may be its tunnel endpoint. While a VPN is down, agents may connect outside
   * it. The tunnel must not follow them if that VPN was configured, or used from the start.
   */
  #candidates(member: MemberId, announced: readonly string[]): readonly string[] {
    const body = this.#deps.env.replica.members.get(member);
    if (!this.#hasTunnel || body === undefined) return announced;
    const advertised = preferAdvertised(announced, body);
    if (this.#source !== undefined) return preferVpn(advertised, this.#vpn);
    const currentIndirectHops = advertised.filter(
      (address) =>
        address === this.#hops.last(member, familyOf(address)) &&
        this.#directPaths.directHop(member, address) === undefined &&
        this.#vpn.some((each) => isInInterfaceNetwork(each, address)),
    );
    return currentIndirectHops.length > 0 ? currentIndirectHops : advertised;
  }

  /** Omits the candidates inside a VPN while the member offers its direct address, and ends a detour through one. */
  #avoidVpn(
    member: MemberId,
    candidates: readonly string[],
    isInVpn: (address: string) => boolean,
  ): readonly string[] {
    const directAddress = candidates.find(
      (address) => address === this.#directPaths.directHop(member, address),
    );
    if (directAddress === undefined) return candidates;
    const last = this.#hops.last(member, familyOf(directAddress));
    if (last !== undefined && isInVpn(last)) this.#hops.remember(member, directAddress);
    return candidates.filter((address) => address === directAddress || !isInVpn(address));
  }

  #hasConfiguredVpn(): boolean {
    return this.#source !== undefined && this.#vpn.length > 0;
  }

  /** Returns the family in which the tunnel first worked. A configured address discards it. */
  #stickyFamily(hostAddresses: readonly string[]): 4 | 6 | undefined {
    const { options, env, state } = this.#deps;
    if (!this.#hasTunnel || configuredEndpoints(options).length > 0) return undefined;
    if (this.#family !== undefined) return this.#family;
    const peers = [...env.replica.members]
      .filter(([member]) => member !== state.key.member && !env.replica.registers.isGone(member))
      .map(([, { nodeAddresses }]) => nodeAddresses);
    return outerFamilySharedWithPeer(hostAddresses, peers);
  }

  /** Reads the members' endpoints from the existing tunnel device, because releases up to 0.2.1 did not store them. */
  async #adoptFromKernel(): Promise<void> {
    const { network, env } = this.#deps;
    this.#mustAdopt = false;
    const found = await endpointsInKernel(this.#kernel, network, [...env.replica.members.keys()]);
    for (const [member, address] of found) this.#hops.remember(member, address);
  }
}
