/** `routes: vxlan`: routes lead through a tunnel that only members may send to. */
import { isIP } from 'node:net';
import { defaultTunnelPort } from '../../contract/routing.ts';
import { canonicalAddresses, memberHosts } from '../firewall/memberHosts.ts';
import { removedHostRules } from '../firewall/removedHosts.ts';
import { joinSections } from '../kernel/sections.ts';
import type { KernelInputs } from '../state.ts';
import { type TunnelSettings, tunnelRouteBuilder } from '../tunnel/device.ts';
import { configuredEndpoints, configuredSourceAddress, outerFamily } from '../tunnel/endpoint.ts';
import { tunnelFilter } from '../tunnel/filter.ts';
import { ownStandInAddresses } from '../tunnel/standIn.ts';
import { vpnOnlyTunnelRules } from '../tunnel/vpn.ts';
import type { RouteMode } from './mode.ts';
import { peerRouting } from './peerRouting.ts';

/** The route mode in which routes lead through a VXLAN tunnel. It needs one open UDP port between the hosts. */
export const vxlanMode: RouteMode = {
  name: 'vxlan',
  writesRoutes: true,
  routesToPeers: true,
  hasTunnel: true,
  encrypts: false,
  exportsBlocks: false,
  desired(inputs) {
    const { network, probeRoutes } = inputs;
    const device = tunnelSettings(inputs);
    const { family, port } = device;
    const routing = peerRouting(inputs, {
      family,
      route: tunnelRouteBuilder(network, probeRoutes),
    });
    const members = memberHosts(inputs).filter((host) => isIP(host) === family);
    const probedHosts = canonicalAddresses(probeRoutes.flatMap(({ tunnel }) => tunnel?.host ?? []));
    const removedHostAddresses = probedHosts.filter((host) => !members.includes(host));
    const filter = joinSections(
      tunnelFilter(network, port, [...members, ...removedHostAddresses]),
      removedHostRules(inputs, port, removedHostAddresses),
      vpnOnlyTunnelRules(network, device, inputs.vpn ?? []),
    );
    return { ...routing, tunnel: { device, filter } };
  },
};

/** Computes the settings of the VXLAN device. */
export function tunnelSettings(inputs: KernelInputs): TunnelSettings {
  const { options, self, hostAddresses, tunnelAddresses, tunnelFamily, vpn = [] } = inputs;
  const standIns = ownStandInAddresses(inputs);
  const configured = configuredEndpoints(options);
  const family = outerFamily(configured.length > 0 ? configured : hostAddresses, tunnelFamily);
  const sources = configured.filter((address) => isIP(address) === family);
  const source = configuredSourceAddress(options);
  const inVpn = vpn.map(({ address }) => address);
  return {
    self,
    port: options.tunnelPort ?? defaultTunnelPort,
    mtu: options.tunnelMtu,
    family,
    hosts: [...inVpn, ...sources, ...hostAddresses.filter((address) => isIP(address) === family)],
    source,
    keepsSource: source !== undefined && inVpn.includes(source),
    addresses: tunnelAddresses,
    ...(standIns.length > 0 && { standIns }),
  };
}
