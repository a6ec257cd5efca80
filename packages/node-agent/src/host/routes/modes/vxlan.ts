/** `routes: vxlan`: routes lead through a tunnel that only members may send to. */
import { isIP } from 'node:net';
import { formatAddress } from '@hedgerow/core/address';
import { defaultTunnelPort } from '../../../contract/routing.ts';
import { validAddresses } from '../../../support/addresses.ts';
import type { Route } from '../kernel.ts';
import type { KernelInputs } from '../state.ts';
import { type TunnelSettings, throughTunnel } from '../tunnel.ts';
import { tunnelFilter } from '../tunnelFilter.ts';
import type { RouteMode } from './mode.ts';
import { peerRouting } from './peerRouting.ts';

/** Needs one UDP port between the hosts. */
export const vxlan: RouteMode = {
  name: 'vxlan',
  writesRoutes: true,
  routesToPeers: true,
  hasTunnel: true,
  exportsBlocks: false,
  desired(inputs) {
    const { network, probeRoutes } = inputs;
    const device = deviceOf(inputs);
    const { family, port } = device;
    const routing = peerRouting(inputs, { family, route: throughTunnel(network, probeRoutes) });
    const senders = sendersOf(inputs, routing.routes).filter((host) => isIP(host) === family);
    return { ...routing, tunnel: { device, filter: tunnelFilter(network, port, senders) } };
  },
};

/** The outer packets are IPv4, unless this node has only IPv6 node addresses. */
function deviceOf({ options, self, hostAddresses, tunnelAddresses }: KernelInputs): TunnelSettings {
  const given = options.nodeAddresses ?? [];
  const families = (given.length > 0 ? given : hostAddresses).map(isIP);
  const family = families.includes(6) && !families.includes(4) ? 6 : 4;
  const sources = given.filter((address) => isIP(address) === family);
  return {
    self,
    port: options.tunnelPort ?? defaultTunnelPort,
    mtu: options.tunnelMtu,
    family,
    hosts: [...sources, ...hostAddresses],
    source: sources.length === 1 ? sources[0] : undefined,
    addresses: tunnelAddresses,
  };
}

/** The addresses that other members announce, and those of former members that a hold-down probe is waiting for. */
function sendersOf(
  { members, self, isAdmitted, isGone }: KernelInputs,
  routes: readonly Route[],
): readonly string[] {
  const announced = [...members].flatMap(([member, { nodeAddresses, dial }]) =>
    member !== self && isAdmitted(member) && !isGone(member)
      ? [...nodeAddresses, ...dial.map((address) => address.split('/')[2] ?? '')]
      : [],
  );
  const all = [...announced, ...routes.flatMap(({ tunnel }) => tunnel?.host ?? [])];
  return validAddresses([...new Set(all)])
    .map(formatAddress)
    .sort();
}
